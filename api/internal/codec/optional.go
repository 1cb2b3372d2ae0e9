package codec

import "strconv"

// OptionalText is a string member that may be absent or null.
type OptionalText struct {
	Text    string
	Present bool
	seen    bool
}

// Scan reads the member and validates it with check. A null leaves Text unchanged.
func (p *OptionalText) Scan(s *Scanner, field string, check func(string) string) error {
	repeated := s.Once(&p.seen, field)
	text, present, err := s.TextOrNull()
	if repeated != nil && (!s.respelled || text != p.Text) { // Two spellings may agree on one value.
		return repeated
	}
	if err != nil || !present {
		return err
	}
	if reason := check(text); reason != "" {
		return s.Bad(reason)
	}
	p.Text, p.Present = text, true
	return nil
}

// ScanTextOrNumber is like Scan but also accepts a number, which it keeps as text.
func (p *OptionalText) ScanTextOrNumber(s *Scanner, field string, check func(string) string) error {
	if s.json.PeekKind() != '0' {
		return p.Scan(s, field, check)
	}
	if err := s.Once(&p.seen, field); err != nil {
		return err
	}
	text, err := s.Raw()
	if err != nil {
		return err
	}
	if reason := check(text); reason != "" {
		return s.Bad(reason)
	}
	p.Text, p.Present = text, true
	return nil
}

// Pointer returns the text, or nil if it is absent.
func (p *OptionalText) Pointer() *string {
	if !p.Present {
		return nil
	}
	return &p.Text
}

// OptionalInteger is an integer member that may be absent or null.
type OptionalInteger struct {
	N       int64
	Present bool
	seen    bool
}

// Scan reads the member. It treats null as absent.
func (p *OptionalInteger) Scan(s *Scanner, field string) error {
	if err := s.Once(&p.seen, field); err != nil {
		return err
	}
	text, err := s.Raw()
	if err != nil || text == "null" {
		return err
	}
	if p.N, err = strconv.ParseInt(text, 10, 64); err != nil {
		return s.Bad("must be an integer")
	}
	p.Present = true
	return nil
}

// Clamp returns the integer limited to [low, high], or absent if there is none.
func (p *OptionalInteger) Clamp(absent, low, high int64) int64 {
	if !p.Present {
		return absent
	}
	return min(max(p.N, low), high)
}

// At returns element i of an array that may be NULL as a whole.
func At(texts []*string, i int) *string {
	if i >= len(texts) {
		return nil
	}
	return texts[i]
}

// NilIfEmpty returns a pointer to text, or nil if text is empty.
func NilIfEmpty(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

// Deref returns the text, or "" for nil.
func Deref(text *string) string {
	if text == nil {
		return ""
	}
	return *text
}

// NilIfAllNil returns nil if all elements are nil, which is how the database stores such an array.
func NilIfAllNil(texts []*string) []*string {
	for _, text := range texts {
		if text != nil {
			return texts
		}
	}
	return nil
}
