package codec

// Clamp returns n limited to [low, high], or absent if n is nil.
func Clamp[T int32 | int64](n *T, absent, low, high T) T {
	if n == nil {
		return absent
	}
	return min(max(*n, low), high)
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
