"""What all other parts use: values, errors, encoding, requests and waits."""
