package kafka

import (
	"encoding/json"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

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

// describeConfigs answers DescribeConfigs, versions 1 to 4. Unlike in Kafka, only topics and the broker have settings,
// the broker has few, and none has documentation or a synonym other than itself.
func (r *request) describeConfigs(in *kmsg.DescribeConfigsRequest, out *kmsg.DescribeConfigsResponse) error {
	for _, resource := range in.Resources {
		result := kmsg.DescribeConfigsResponseResource{ResourceType: resource.ResourceType, ResourceName: resource.ResourceName}
		settings, err := r.settings(resource)
		result.ErrorCode, result.ErrorMessage = r.describe(err, resource.ResourceName)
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

func (r *request) alterConfigs(in *kmsg.IncrementalAlterConfigsRequest, out *kmsg.IncrementalAlterConfigsResponse) error {
	type resourceKey struct {
		kind kmsg.ConfigResourceType
		name string
	}
	key := func(resource kmsg.IncrementalAlterConfigsRequestResource) resourceKey {
		return resourceKey{resource.ResourceType, resource.ResourceName}
	}
	_, repeated := distinct(in.Resources, key)
	for _, resource := range in.Resources {
		var changes []settingChange
		for _, config := range resource.Configs {
			changes = append(changes, settingChange{config.Name, config.Value, int8(config.Op)})
		}
		var err error
		switch once, _ := distinct(changes, func(c settingChange) string { return c.Name }); {
		case repeated[key(resource)] || len(once) < len(changes):
			err = errRepeated
		case resource.ResourceType != kmsg.ConfigResourceTypeTopic:
			err = refuse(kerr.InvalidRequest, "only the settings of topics can be changed")
		case slices.ContainsFunc(changes, func(c settingChange) bool {
			return c.Value == nil && c.Operation != int8(kmsg.IncrementalAlterConfigOpDelete)
		}):
			err = refuse(kerr.InvalidRequest, "a setting needs a value, unless it is deleted")
		default:
			_, err = r.configure(db.ConfigureTopicParams{Topic: resource.ResourceName, DryRun: in.ValidateOnly}, changes)
		}
		code, message := r.describe(err, resource.ResourceName)
		out.Resources = append(out.Resources, kmsg.IncrementalAlterConfigsResponseResource{
			ResourceType: resource.ResourceType, ResourceName: resource.ResourceName, ErrorCode: code, ErrorMessage: message,
		})
	}
	return nil
}
