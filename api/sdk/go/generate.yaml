# yaml-language-server: $schema=https://raw.githubusercontent.com/oapi-codegen/oapi-codegen/HEAD/configuration-schema.json
package: rest
generate:
  client: true
  models: true
output: api/sdk/go/rest/client.gen.go
output-options:
  # PopQueueReply is an answer with its status; PushResponse a body of the document.
  response-type-suffix: Reply
  name-normalizer: ToCamelCaseWithInitialisms
  # By default an optional member that can be null is sent as null if it is not set, and null resets an option.
  struct-tags:
    tags:
      - name: json
        template: '{{.FieldName}}{{if or .IsOptional .OmitEmpty}},omitempty{{end}}{{if .OmitZero}},omitzero{{end}}'
  overlay:
    path: api/sdk/go/overlay.yaml
