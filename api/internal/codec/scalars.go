package codec

import (
	"bytes"
	"encoding/json/jsontext"
	"strconv"
)

func (d *decoder) raw() (Raw, error) {
	value, err := d.json.ReadValue()
	end := int(d.json.InputOffset())
	return Raw(d.text[end-len(value) : end]), err
}

// string reads a string or null. It allocates only if the string contains escapes.
func (d *decoder) string() (text string, present bool, err error) {
	value, err := d.json.ReadValue()
	switch {
	case err != nil || value[0] == 'n':
		return "", false, err
	case value[0] != '"':
		return "", false, reason("must be a string")
	case bytes.IndexByte(value, '\\') < 0:
		end := int(d.json.InputOffset())
		return d.text[end-len(value)+1 : end-1], true, nil
	}
	unquoted, err := jsontext.AppendUnquote(nil, value)
	return string(unquoted), true, err
}

func (d *decoder) optionalString() (*string, error) {
	text, present, err := d.string()
	if !present {
		return nil, err
	}
	if len(d.strings) == cap(d.strings) {
		d.strings = make([]string, 0, min(2*cap(d.strings)+4, 128))
	}
	d.strings = append(d.strings, text)
	return &d.strings[len(d.strings)-1], err
}

func (d *decoder) optionalInteger() (*int64, error) {
	value, err := d.raw()
	if err != nil || value.IsNull() {
		return nil, err
	}
	n, err := strconv.ParseInt(string(value), 10, 64)
	if err != nil {
		return nil, reason("must be an integer")
	}
	return &n, nil
}

func (d *decoder) optionalBool() (*bool, error) {
	switch value, err := d.raw(); {
	case err != nil || value.IsNull():
		return nil, err
	case value == "true" || value == "false":
		return new(value == "true"), nil
	}
	return nil, reason("must be a boolean")
}
