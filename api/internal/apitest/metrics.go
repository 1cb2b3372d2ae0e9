package apitest

import (
	"bytes"
	"net/http"
	"slices"
	"testing"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"
)

// Scrape returns the series of /metrics/prometheus, as Prometheus's own parser reads them.
func (ts *Server) Scrape() map[string]*dto.MetricFamily {
	ts.T.Helper()
	r := ts.Get("/metrics/prometheus")
	require.Equal(ts.T, http.StatusOK, r.Status)
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(append(r.Body, '\n')))
	require.NoError(ts.T, err)
	return families
}

// Sample returns the value of the counter or gauge with the given labels, each written as name=value.
func Sample(t *testing.T, families map[string]*dto.MetricFamily, name string, labels ...string) float64 {
	t.Helper()
	require.Contains(t, families, name)
	for _, m := range families[name].Metric {
		var has []string
		for _, l := range m.Label {
			has = append(has, l.GetName()+"="+l.GetValue())
		}
		if slices.Equal(has, labels) {
			return m.GetCounter().GetValue() + m.GetGauge().GetValue()
		}
	}
	require.Fail(t, "no such sample", "%s%v", name, labels)
	return 0
}
