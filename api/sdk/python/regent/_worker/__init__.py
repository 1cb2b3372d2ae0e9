"""The consume loop of one queue, from the pop to the ack."""
