package models

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// pairCase has positions in pairOptions, pairWays and pairEvents.
type pairCase struct {
	options []int
	way     int
	events  [4]int
}

func (c pairCase) String() string {
	var options, events []string
	for _, i := range c.options {
		options = append(options, pairOptions[i].name)
	}
	for _, i := range c.events {
		events = append(events, pairEvents[i].name)
	}
	return strings.Join(options, ",") + ";" + pairWays[c.way].name + ";" + strings.Join(events, ",")
}

// combination is a part of a case. Its numbers are positions plus one, so that 0 means none.
type combination struct{ option, otherOption, way, event, laterEvent int }

// eventPair returns the combination of two events. Only with triples does their order count.
func eventPair(event, later int, triples bool) combination {
	if !triples && later < event {
		event, later = later, event
	}
	return combination{event: event + 1, laterEvent: later + 1}
}

// combinations returns the pairs in a case, and with triples also each option with every two events.
func (c pairCase) combinations(triples bool) (all []combination) {
	for i, option := range c.options {
		all = append(all, combination{option: option + 1, way: c.way + 1})
		for _, other := range c.options[i+1:] {
			all = append(all, combination{option: option + 1, otherOption: other + 1})
		}
		for k, event := range c.events {
			all = append(all, combination{option: option + 1, event: event + 1})
			for _, later := range c.events[k+1:] {
				if triples {
					all = append(all, combination{option: option + 1, event: event + 1, laterEvent: later + 1})
				}
			}
		}
	}
	for k, event := range c.events {
		all = append(all, combination{way: c.way + 1, event: event + 1})
		for _, later := range c.events[k+1:] {
			all = append(all, eventPair(event, later, triples))
		}
	}
	return all
}

// requiredCombinations returns all that some case must have.
func requiredCombinations(triples bool) (all []combination) {
	for event := range pairEvents {
		for later := range pairEvents {
			for option := range pairOptions {
				if triples {
					all = append(all, combination{option: option + 1, event: event + 1, laterEvent: later + 1})
				}
			}
			all = append(all, eventPair(event, later, triples))
		}
		for way := range pairWays {
			all = append(all, combination{way: way + 1, event: event + 1})
		}
	}
	for option := range pairOptions {
		for other := range option {
			if pairOptions[other].family != pairOptions[option].family {
				all = append(all, combination{option: other + 1, otherOption: option + 1})
			}
		}
		for way := range pairWays {
			all = append(all, combination{option: option + 1, way: way + 1})
		}
		for event := range pairEvents {
			all = append(all, combination{option: option + 1, event: event + 1})
		}
	}
	return all
}

// drawCase returns a random case that has a combination.
func drawCase(rng *rand.Rand, want combination, triples bool) (c pairCase) {
	families := map[string]bool{}
	for i, option := range append([]int{want.option - 1, want.otherOption - 1}, rng.Perm(len(pairOptions))...) {
		if option >= 0 && !families[pairOptions[option].family] && (i < 2 || pairOptions[option].family == "key" || rng.IntN(3) == 0) {
			families[pairOptions[option].family] = true
			c.options = append(c.options, option)
		}
	}
	slices.Sort(c.options)
	c.way = rng.IntN(len(pairWays))
	if want.way > 0 {
		c.way = want.way - 1
	}
	for i := range c.events {
		c.events[i] = rng.IntN(len(pairEvents))
	}
	at := rng.IntN(len(c.events) - 1)
	events := []int{want.event, want.laterEvent}
	if !triples && rng.IntN(2) == 0 {
		slices.Reverse(events)
	}
	for i, event := range events {
		if event > 0 {
			c.events[at+i] = event - 1
		}
	}
	return c
}

// pairCases returns cases that together have every required combination. For each one that is still missing, it takes
// the best of some random cases.
func pairCases(rng *rand.Rand, triples bool) (cases []pairCase) {
	covered := map[combination]bool{}
	for _, want := range requiredCombinations(triples) {
		if covered[want] {
			continue
		}
		var best pairCase
		var added []combination
		for range 100 {
			c := drawCase(rng, want, triples)
			if missing := slices.DeleteFunc(c.combinations(triples), func(k combination) bool { return covered[k] }); len(missing) > len(added) {
				best, added = c, missing
			}
		}
		for _, k := range added {
			covered[k] = true
		}
		cases = append(cases, best)
	}
	return cases
}
