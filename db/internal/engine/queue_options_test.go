package engine

import (
	"encoding/json"
	"os"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
)

// catalogOption is a row of queen._option_catalog, with the type and the default of its column.
type catalogOption struct {
	Key, Default, ColumnType, ColumnDefault string
	Low, High                               *int64
	Quiet                                   bool
}

// jsonFields returns the fields of T by their JSON names.
func jsonFields[T any]() map[string]reflect.StructField {
	fields := map[string]reflect.StructField{}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[T]()) {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
			fields[name] = field
		}
	}
	return fields
}

// The table, the API's types and the manual agree with the catalog of queue options.
func TestQueueOptionsAgree(t *testing.T) {
	t.Parallel()
	conn := dbtest.Reused(t).Conn(t)
	_, err := conn.Exec(t.Context(), `INSERT INTO queen.queues (tenant_id, name) VALUES (queen._tenant(NULL), 'q')`)
	require.NoError(t, err)
	rows, _ := conn.Query(t.Context(), `
		SELECT o.key, o.default_value::text, coalesce(a.atttypid::regtype::text, 'missing'),
			coalesce(to_jsonb(q) -> o.column_name, 'null')::text, o.refuse_below, o.refuse_above, o.quiet
		FROM queen._option_catalog() o
		CROSS JOIN queen.queues q
		LEFT JOIN pg_attribute a ON a.attrelid = 'queen.queues'::regclass AND a.attname = o.column_name`)
	catalog, err := pgx.CollectRows(rows, pgx.RowToStructByPos[catalogOption])
	require.NoError(t, err)
	var manual []byte
	for _, page := range []string{"configuration", "retention"} {
		text, err := os.ReadFile("../../../docs/reference/" + page + ".md")
		require.NoError(t, err)
		manual = append(manual, text...)
	}

	requests, responses := jsonFields[wire.ConfigureOptions](), jsonFields[wire.QueueOptions]()
	for _, o := range catalog {
		t.Run(o.Key, func(t *testing.T) {
			assert.True(t, strings.Contains(string(manual), "`"+o.Key+"`"), "missing from the manual")
			// A queue that a push creates has a shorter lease, and labels from its name.
			if o.Key != "leaseTime" && o.Key != "namespace" && o.Key != "task" {
				assert.Equal(t, o.Default, o.ColumnDefault, "default of the column")
			}
			require.True(t, requests[o.Key].Type != nil, "missing from wire.ConfigureOptions")
			require.True(t, responses[o.Key].Type != nil, "missing from wire.QueueSettings")
			checkOptionFields(t, o, requests[o.Key], responses[o.Key])
		})
	}
	assert.Len(t, requests, len(catalog), "wire.ConfigureOptions")
	assert.Len(t, responses, len(catalog), "wire.QueueOptions")
}

func checkOptionFields(t *testing.T, o catalogOption, request, response reflect.StructField) {
	goType := map[string]string{"integer": "int32", "bigint": "int64", "boolean": "bool", "text": "string", "character varying": "string"}[o.ColumnType]
	assert.Equal(t, "*"+goType, request.Type.String(), "the column is %s", o.ColumnType)
	assert.Equal(t, goType, strings.TrimPrefix(response.Type.String(), "*"), "the column is %s", o.ColumnType)
	for tag, bound := range map[string]*int64{"minimum": o.Low, "maximum": o.High} {
		if stated, ok := request.Tag.Lookup(tag); ok && assert.NotNil(t, bound, tag) {
			assert.Equal(t, strconv.FormatInt(*bound, 10), stated, tag)
		}
	}

	assert.Equal(t, o.Quiet, strings.HasSuffix(response.Tag.Get("json"), ",omitempty"), "omitted at its default")
	if o.Quiet && goType != "string" {
		value := reflect.New(response.Type)
		require.NoError(t, json.Unmarshal([]byte(o.Default), value.Interface()))
		assert.True(t, response.Type.Kind() == reflect.Pointer || value.Elem().IsZero(), "needs a pointer, or a zero would read as the default")
	}
}
