module regent.local/regent/api/sdk/internal/sentrytest

go 1.27.0

require (
	github.com/getsentry/sentry-go v0.50.1
	github.com/getsentry/sentry-go/slog v0.50.1
	github.com/stretchr/testify v1.12.1
	regent.local/regent v0.0.0
)

require (
	github.com/apapsch/go-jsonmerge/v2 v2.0.0 // indirect
	github.com/google/uuid v1.6.0 // indirect
	github.com/oapi-codegen/runtime v1.11.1 // indirect
	go.yaml.in/yaml/v3 v3.0.6 // indirect
	golang.org/x/sys v0.51.0 // indirect
	golang.org/x/text v0.45.0 // indirect
)

replace regent.local/regent => ../../../..
