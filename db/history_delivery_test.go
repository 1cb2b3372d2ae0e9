package db

var deliveryHistory = []historyTopic{{
	name:  "delivery",
	setup: func(historySize) []string { return nil },
	calls: []historyCall{
		{name: "push_v1", sql: `SELECT queen.push_v1('orders', '1', 'live1')`},
		{name: "pop_v1", sql: `SELECT * FROM queen.pop_v1('orders', 1, 'g')`},
	},
}}
