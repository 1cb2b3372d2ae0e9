package api

import (
	"fmt"

	"regent.local/regent/api/internal/httpapi"
)

// Document is one format of the OpenAPI document.
type Document = httpapi.Document

// Documents lists the formats: OpenAPI 3.1 and 3.0, each as JSON and YAML.
func Documents() []Document { return httpapi.Documents() }

// OpenAPI returns the document that the server offers at path. It needs no database.
func OpenAPI(version, path string) ([]byte, error) {
	cfg := DefaultConfig()
	cfg.Version = version
	s, err := New(cfg, nil, nil)
	if err != nil {
		return nil, err
	}
	for _, document := range Documents() {
		if document.Path == path {
			return document.Make(s.parts.OpenAPI)
		}
	}
	return nil, fmt.Errorf("there is no document %q", path)
}
