package compat

import "testing"

var selected = []*tree{latest}

func selectedAmong(...int) []*tree        { return nil }
func between(_, _ int, t []*tree) []*tree { return t }
func partOfCI(*testing.T)                 {}
