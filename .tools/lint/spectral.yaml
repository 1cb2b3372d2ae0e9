# Rules for the OpenAPI documents.
extends: ["spectral:oas"]
rules:
  info-contact: off # The project has no mail address.
  no-$ref-siblings: off # Version 3.0 ignores a description beside a reference, and version 3.1 uses it.
