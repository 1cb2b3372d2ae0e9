package kv

import (
	jsonv2 "encoding/json/v2"
	"errors"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
)

// kinds lists the values of the op label.
var kinds = []string{"get", "getMany", "getPrefix", "put", "putIfAbsent", "delete", "incr"}

// rejectionReasons maps the errors of the quota gate to the reason label.
var rejectionReasons = map[string]string{
	"rate_limited": "rate_limited", "kv_quota_exceeded": "quota", "feature_gated": "quota", "kv_unavailable": "pool",
	"kv_disabled": "disabled",
}

type series struct {
	ops, bytes, rejected *prometheus.CounterVec
	duration             *prometheus.SummaryVec
}

// newSeries starts every counter at 0, so that rate() sees its first increment.
func newSeries() series {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	s := series{
		ops:      counter("queen_kv_ops_total", "Key-value operations; rejected means that a condition failed.", "op", "result"),
		bytes:    counter("queen_kv_bytes_total", "Bytes of key-value operations and of their results.", "dir"),
		rejected: counter("queen_kv_read_rejected_total", "Key-value reads and writes rejected before they ran.", "reason"),
		duration: prometheus.NewSummaryVec(prometheus.SummaryOpts{
			Name: "queen_kv_op_duration_milliseconds", Help: "Duration of the key-value calls that contain an operation.",
			Objectives: map[float64]float64{0.5: 0.05, 0.99: 0.001},
		}, []string{"op"}),
	}
	for _, kind := range kinds {
		for _, result := range []string{"applied", "rejected", "error"} {
			s.ops.WithLabelValues(kind, result)
		}
	}
	for _, reason := range rejectionReasons {
		s.rejected.WithLabelValues(reason)
	}
	s.bytes.WithLabelValues("in")
	s.bytes.WithLabelValues("out")
	return s
}

// Collectors returns the store's Prometheus series.
func (s *Store) Collectors() []prometheus.Collector {
	writers := func(state string, value func() int) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "queen_kv_pool", Help: "Connections that key-value writes may use, and writes waiting for one.",
			ConstLabels: prometheus.Labels{"state": state},
		}, func() float64 { return float64(value()) })
	}
	return []prometheus.Collector{
		s.series.ops, s.series.bytes, s.series.rejected, s.series.duration,
		writers("size", func() int { return cap(s.writers) }),
		writers("available", func() int { return cap(s.writers) - len(s.writers) }),
		writers("waiting", func() int { return int(s.waiting.Load()) }),
	}
}

// Count records the operations of a batch, given the array of their results or the error of their call.
func (s *Store) Count(b *Batch, results []byte, err error) {
	if b.Len() == 0 {
		return
	}
	var outcomes []struct {
		Reason string `json:"reason"`
	}
	if err == nil && b.Cost.KVWrite {
		err = jsonv2.Unmarshal(results, &outcomes)
	}
	rolledBack := Precondition(err) != nil
	for i, kind := range b.kinds {
		result := "applied"
		switch {
		case !slices.Contains(kinds, kind):
			continue
		case rolledBack, i < len(outcomes) && outcomes[i].Reason != "":
			result = "rejected"
		case err != nil:
			result = "error"
		}
		s.series.ops.WithLabelValues(kind, result).Inc()
	}
	s.series.bytes.WithLabelValues("in").Add(float64(len(b.Operations)))
	s.series.bytes.WithLabelValues("out").Add(float64(len(results)))
}

func (s *Store) observe(b *Batch, took time.Duration) {
	for _, kind := range kinds {
		if slices.Contains(b.kinds, kind) {
			s.series.duration.WithLabelValues(kind).Observe(took.Seconds() * 1000)
		}
	}
}

func (s *Store) countRejection(err error) {
	var e *wire.Error
	switch {
	case errors.Is(err, pool.ErrNoConnection):
		s.series.rejected.WithLabelValues("pool").Inc()
	case errors.As(err, &e):
		s.series.rejected.WithLabelValues(rejectionReasons[e.Code]).Inc()
	}
}
