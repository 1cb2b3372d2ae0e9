package connect

import (
	"context"
	"reflect"
	"strings"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/ianaindex"
)

// ForeignEncoding returns the encoding that PostgreSQL assumes for the session's text,
// or "" if it handles UTF-8 correctly.
func ForeignEncoding(conn *pgconn.PgConn) string {
	encoding := conn.ParameterStatus("client_encoding")
	if encoding == "SQL_ASCII" { // no conversion
		encoding = conn.ParameterStatus("server_encoding")
	}
	if encoding == "UTF8" || encoding == "SQL_ASCII" {
		return ""
	}
	return encoding
}

// Conn is the part of a connection or pool that the generated queries use.
type Conn interface {
	Exec(context.Context, string, ...any) (pgconn.CommandTag, error)
	Query(context.Context, string, ...any) (pgx.Rows, error)
	QueryRow(context.Context, string, ...any) pgx.Row
}

// UTF8 makes queries return valid UTF-8 from a session with a single-byte ForeignEncoding.
// Such a database holds UTF-8 bytes written by Regent next to text in its own encoding
// written by SQL clients, so no client_encoding reads both.
func UTF8(conn Conn) Conn {
	if c, ok := conn.(*pgx.Conn); ok && ForeignEncoding(c.PgConn()) == "" {
		return conn
	}
	return mixedConn{conn}
}

type mixedConn struct{ Conn }

var ianaNames = strings.NewReplacer("WIN", "windows-", "LATIN9", "latin-9", "KOI8", "KOI8-", "_", "-")

func (c mixedConn) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	rows, err := c.Conn.Query(ctx, sql, args...)
	if err != nil {
		return rows, err
	}
	encoding, _ := ianaindex.IANA.Encoding(ianaNames.Replace(ForeignEncoding(rows.Conn().PgConn())))
	if charset, ok := encoding.(*charmap.Charmap); ok {
		return mixedRows{rows, charset}, nil
	}
	return rows, nil
}

func (c mixedConn) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	rows, _ := c.Query(ctx, sql, args...) // rows carries the error
	return firstRow{rows}
}

type firstRow struct{ rows pgx.Rows }

func (r firstRow) Scan(dest ...any) error {
	_, err := pgx.CollectOneRow(r.rows, func(row pgx.CollectableRow) (any, error) { return nil, row.Scan(dest...) })
	return err
}

// mixedRows converts after scanning, because pgx bypasses codecs for strings.
type mixedRows struct {
	pgx.Rows
	charset *charmap.Charmap
}

func (r mixedRows) Scan(dest ...any) error {
	if err := r.Rows.Scan(dest...); err != nil {
		return err
	}
	for i, field := range r.FieldDescriptions() {
		if field.DataTypeOID != pgtype.ByteaOID && field.DataTypeOID != pgtype.ByteaArrayOID {
			r.convert(reflect.ValueOf(dest[i]))
		}
	}
	return nil
}

func (r mixedRows) convert(v reflect.Value) {
	switch {
	case v.Kind() == reflect.Pointer:
		r.convert(v.Elem())
	case v.Kind() == reflect.String:
		v.SetString(string(r.decode([]byte(v.String()))))
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		v.SetBytes(r.decode(v.Bytes()))
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			r.convert(v.Index(i))
		}
	}
}

// decode keeps UTF-8 sequences and converts all other bytes from the session's encoding.
func (r mixedRows) decode(src []byte) (text []byte) {
	if utf8.Valid(src) {
		return src
	}
	for len(src) > 0 {
		c, size := utf8.DecodeRune(src)
		if c == utf8.RuneError && size == 1 {
			c = r.charset.DecodeByte(src[0])
		}
		text, src = utf8.AppendRune(text, c), src[size:]
	}
	return text
}
