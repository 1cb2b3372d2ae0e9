package kafka

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/db"
)

// setting is an element of db.TopicRow.Settings.
type setting struct {
	Name      string
	Value     *string
	Type      string
	IsDefault bool
}

var settingTypes = map[string]kmsg.ConfigType{
	"boolean": kmsg.ConfigTypeBoolean, "string": kmsg.ConfigTypeString, "int": kmsg.ConfigTypeInt,
	"long": kmsg.ConfigTypeLong, "double": kmsg.ConfigTypeDouble, "list": kmsg.ConfigTypeList,
}

func settingsOf(row db.TopicRow) (settings []setting) {
	_ = json.Unmarshal(row.Settings, &settings) // they are NULL for a topic with an error
	return settings
}

var settingsBytes = sumOf(func(s setting) int { return len(codec.Deref(s.Value)) })

func (s setting) source() kmsg.ConfigSource {
	if s.IsDefault {
		return kmsg.ConfigSourceDefaultConfig
	}
	return kmsg.ConfigSourceDynamicTopicConfig
}

// brokerSettings returns those that tools read from the broker. No client can change them.
func (l *Listener) brokerSettings() []setting {
	return []setting{
		{"auto.create.topics.enable", new(strconv.FormatBool(l.cfg.AutoCreate)), "boolean", true},
		{"default.replication.factor", new("1"), "int", true},
		{"log.cleanup.policy", new("delete"), "list", true},
		{"log.message.timestamp.type", new("CreateTime"), "string", true},
		{"log.retention.ms", new("-1"), "long", true},
		{"num.partitions", new("4"), "int", true},
	}
}

// describeConfigs answers DescribeConfigs, versions 1 to 4.
//
// Differences from Kafka: only topics and the broker have settings, the broker has few, and none has documentation or
// a synonym other than itself.
func (r *request) describeConfigs(in *kmsg.DescribeConfigsRequest, out *kmsg.DescribeConfigsResponse) error {
	for _, resource := range in.Resources {
		result := kmsg.DescribeConfigsResponseResource{ResourceType: resource.ResourceType, ResourceName: resource.ResourceName}
		settings, err := r.settings(resource)
		result.ErrorCode, result.ErrorMessage = r.describe(err, resource.ResourceName)
		if err := r.reserve(settingsBytes(settings)); err != nil {
			return err
		}
		for _, s := range settings {
			if len(resource.ConfigNames) > 0 && !slices.Contains(resource.ConfigNames, s.Name) {
				continue
			}
			config := kmsg.DescribeConfigsResponseResourceConfig{
				Name: s.Name, Value: s.Value, Source: s.source(), ConfigType: settingTypes[s.Type],
				ReadOnly: resource.ResourceType == kmsg.ConfigResourceTypeBroker,
			}
			if in.IncludeSynonyms {
				config.ConfigSynonyms = []kmsg.DescribeConfigsResponseResourceConfigConfigSynonym{{Name: s.Name, Value: s.Value, Source: s.source()}}
			}
			result.Configs = append(result.Configs, config)
		}
		out.Resources = append(out.Resources, result)
	}
	return nil
}

func (r *request) settings(resource kmsg.DescribeConfigsRequestResource) ([]setting, error) {
	switch err := r.authorize(); {
	case err != nil:
		return nil, err
	case resource.ResourceType == kmsg.ConfigResourceTypeBroker && resource.ResourceName == "":
		return nil, nil // the settings that have been changed for all brokers
	case resource.ResourceType == kmsg.ConfigResourceTypeBroker && resource.ResourceName != strconv.Itoa(nodeID):
		return nil, refuse(kerr.InvalidRequest, "the only broker has the id %d", nodeID)
	case resource.ResourceType == kmsg.ConfigResourceTypeBroker:
		return r.brokerSettings(), nil
	case resource.ResourceType != kmsg.ConfigResourceTypeTopic:
		return nil, refuse(kerr.InvalidRequest, "only topics and the broker have settings")
	}
	row, err := r.describeTopic(resource.ResourceName)
	if err != nil {
		return nil, err
	}
	return settingsOf(row), refusalOf(row.Error, row.Message)
}

// configResource identifies what a request configures.
type configResource struct {
	kind kmsg.ConfigResourceType
	name string
}

// alterConfigs answers IncrementalAlterConfigs, versions 0 to 1.
//
// Differences from Kafka: only topics can be changed, and times that are queue options are rounded up to seconds.
func (r *request) alterConfigs(in *kmsg.IncrementalAlterConfigsRequest, out *kmsg.IncrementalAlterConfigsResponse) error {
	key := func(resource kmsg.IncrementalAlterConfigsRequestResource) configResource {
		return configResource{resource.ResourceType, resource.ResourceName}
	}
	_, repeated := distinct(in.Resources, key)
	for _, resource := range in.Resources {
		var changes []settingChange
		for _, config := range resource.Configs {
			changes = append(changes, settingChange{config.Name, config.Value, int8(config.Op)})
		}
		err := checkChanges(key(resource), repeated, changes)
		if err == nil {
			_, err = r.configure(db.ConfigureTopicParams{Topic: resource.ResourceName, DryRun: in.ValidateOnly}, changes)
		}
		code, message := r.describe(err, resource.ResourceName)
		out.Resources = append(out.Resources, kmsg.IncrementalAlterConfigsResponseResource{
			ResourceType: resource.ResourceType, ResourceName: resource.ResourceName, ErrorCode: code, ErrorMessage: message,
		})
	}
	return nil
}

// replaceConfigs answers AlterConfigs, versions 0 to 2.
//
// Differences from Kafka: only topics can be changed, and times that are queue options are rounded up to seconds.
func (r *request) replaceConfigs(in *kmsg.AlterConfigsRequest, out *kmsg.AlterConfigsResponse) error {
	key := func(resource kmsg.AlterConfigsRequestResource) configResource {
		return configResource{resource.ResourceType, resource.ResourceName}
	}
	_, repeated := distinct(in.Resources, key)
	for _, resource := range in.Resources {
		var changes []settingChange
		for _, config := range resource.Configs {
			changes = append(changes, settingChange{Name: config.Name, Value: config.Value})
		}
		err := checkChanges(key(resource), repeated, changes)
		if err == nil {
			err = r.replaceSettings(db.ConfigureTopicParams{Topic: resource.ResourceName, DryRun: in.ValidateOnly}, changes)
		}
		code, message := r.describe(err, resource.ResourceName)
		out.Resources = append(out.Resources, kmsg.AlterConfigsResponseResource{
			ResourceType: resource.ResourceType, ResourceName: resource.ResourceName, ErrorCode: code, ErrorMessage: message,
		})
	}
	return nil
}

// replaceSettings applies changes and restores the defaults of all other settings. It names even those that have their
// default now, so that a concurrent change cannot survive in part.
func (r *request) replaceSettings(args db.ConfigureTopicParams, changes []settingChange) error {
	row, err := r.describeTopic(args.Topic)
	if err = cmp.Or(err, refusalOf(row.Error, row.Message)); err != nil {
		return err
	}
	for _, s := range settingsOf(row) {
		if !slices.ContainsFunc(changes, func(c settingChange) bool { return c.Name == s.Name }) {
			changes = append(changes, settingChange{Name: s.Name, Operation: int8(kmsg.IncrementalAlterConfigOpDelete)})
		}
	}
	_, err = r.configure(args, changes)
	return err
}

func checkChanges(resource configResource, repeated map[configResource]bool, changes []settingChange) error {
	switch once, _ := distinct(changes, func(c settingChange) string { return c.Name }); {
	case repeated[resource] || len(once) < len(changes):
		return errRepeated
	case resource.kind != kmsg.ConfigResourceTypeTopic:
		return refuse(kerr.InvalidRequest, "only the settings of topics can be changed")
	case slices.ContainsFunc(changes, func(c settingChange) bool {
		return c.Value == nil && c.Operation != int8(kmsg.IncrementalAlterConfigOpDelete)
	}):
		return refuse(kerr.InvalidRequest, "a setting needs a value, unless it is deleted")
	}
	return nil
}
