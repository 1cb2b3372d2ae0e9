package s3sink

import (
	"errors"
	"fmt"
	"os"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"gopkg.in/ini.v1"
)

// credentialsFile provides the keys of a profile in an AWS shared credentials file. Unlike the client's own provider,
// it never runs a credential process or contacts a sign-in service, and it notices rotated keys.
type credentialsFile struct{ path, profile string }

func (f credentialsFile) Retrieve() (credentials.Value, error) {
	text, err := os.ReadFile(f.path)
	if err != nil {
		return credentials.Value{}, fmt.Errorf("REGENT_SINK_CREDENTIALS_FILE: %w", err)
	}
	file, err := ini.LoadSources(ini.LoadOptions{InsensitiveKeys: true, SpaceBeforeInlineComment: true}, text)
	if err != nil { // the parser's error may quote a secret
		return credentials.Value{}, errors.New("REGENT_SINK_CREDENTIALS_FILE is not an AWS credentials file in UTF-8")
	}
	profile := file.Section(f.profile)
	value := credentials.Value{
		AccessKeyID:     profile.Key("aws_access_key_id").Value(),
		SecretAccessKey: profile.Key("aws_secret_access_key").Value(),
		SessionToken:    profile.Key("aws_session_token").Value(),
		SignerType:      credentials.SignatureV4,
	}
	if value.AccessKeyID == "" || value.SecretAccessKey == "" {
		return credentials.Value{}, fmt.Errorf(
			"REGENT_SINK_CREDENTIALS_FILE needs aws_access_key_id and aws_secret_access_key in profile %q (REGENT_SINK_PROFILE)", f.profile)
	}
	return value, nil
}

func (f credentialsFile) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	return f.Retrieve()
}

// IsExpired makes the client read the file for each request.
func (credentialsFile) IsExpired() bool { return true }
