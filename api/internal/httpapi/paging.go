package httpapi

import (
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
)

// Paging holds the parameters of a paged list. Huma reads only exported embedded structs.
type Paging struct {
	Limit int32  `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"Page size."`
	After string `query:"after" pattern:"^[A-Za-z0-9_-]*$" maxLength:"4096" doc:"The value of next from the previous page."`
}

// checkTexts returns a 400 error for a value that PostgreSQL cannot store as text.
func checkTexts(texts ...named) *wire.Error {
	for _, t := range texts {
		if reason := codec.CheckText(t.value); reason != "" {
			return wire.BadField(t.field, reason)
		}
	}
	return nil
}

// endPage appends the cursor, if there is one, and closes the response object.
func endPage(out []byte, next string) *rawReply {
	if next != "" {
		out = codec.AppendText(append(out, `,"next":`...), next)
	}
	return &rawReply{ContentType: "application/json", Body: append(out, '}')}
}
