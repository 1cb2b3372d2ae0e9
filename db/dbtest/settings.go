package dbtest

// UnusualSettings returns a value other than the default for each setting with which a session changes how SQL is
// parsed, or how values are read, printed and computed.
func UnusualSettings() map[string]string {
	return map[string]string{
		"standard_conforming_strings": "off",
		"backslash_quote":             "off",
		"array_nulls":                 "off",
		"transform_null_equals":       "on",
		"quote_all_identifiers":       "on",
		"DateStyle":                   "SQL, DMY",
		"IntervalStyle":               "sql_standard",
		"TimeZone":                    "Pacific/Chatham",
		"timezone_abbreviations":      "India",
		"extra_float_digits":          "-15",
		"bytea_output":                "escape",
		"xmlbinary":                   "hex",
		"row_security":                "off",
		"gin_fuzzy_search_limit":      "1",
		"stats_fetch_consistency":     "snapshot",
		"plpgsql.extra_errors":        "all",
	}
}
