//go:build released

package main

import regent "regent.local/regent/api/sdk/go"

// item leaves out the headers, which the released client does not have.
func (c *regentClient) item(partition string, o order) regent.Item[order] {
	return regent.Item[order]{Value: o, Partition: partition}
}
