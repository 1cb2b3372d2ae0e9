package api

import (
	"encoding/json"

	"regent.local/regent/api/internal/httpapi"
)

// DecodeRow converts a row of package db as the routes do, and decodes that JSON like json.Unmarshal. It accepts only the
// types of rows that the command line shows. It decrypts nothing, and omits what the row does not determine, such as a
// message's headers and a timer's reference.
func DecodeRow(row, into any) error {
	text, err := httpapi.RenderRow(row, into)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}
