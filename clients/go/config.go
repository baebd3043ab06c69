package store

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"regexp"
	"slices"

	pb "store.dev/store/storev1"
)

// Config is a version of a configuration entry. Printing or logging it never shows the content.
type Config struct {
	Group, Name string
	Version     int64
	Deleted     bool // The entry no longer exists, and has no content.
	Secret      bool
	Stale       bool // The version comes from the cache. The cluster's version follows, even if it is the same.

	entry func() *pb.ConfigEntry // Neither fmt nor an encoder can look into a function.
}

func toConfig(entry *pb.ConfigEntry) Config {
	return Config{
		Group: entry.GetKey().GetGroup(), Name: entry.GetKey().GetName(), Version: entry.GetVersion(),
		Deleted: entry.GetDeleted() || entry.GetVersion() == 0, Secret: entry.GetSecret(),
		entry: func() *pb.ConfigEntry { return entry },
	}
}

var placeholder = regexp.MustCompile(`\$\{[\w.@-]+/`)

// leadsToSecret also counts placeholders, because a callback may resolve them itself.
func (c Config) leadsToSecret() bool {
	return c.Secret || placeholder.MatchString(c.Content())
}

// Content returns the text of the version.
func (c Config) Content() string { return string(c.message().GetContent()) }

// Decode stores the content in v by the rules of json.Unmarshal. It also follows `yaml` and `toml` tags, and reads a
// time.Duration from a string such as "30s". The cluster converts YAML, TOML, INI, properties and dotenv entries to JSON.
// The last three have only strings, so a numeric field needs the tag `json:",string"`. Of YAML with Spring profile
// documents, Decode reads the documents without a condition.
func (c Config) Decode(v any) error { return c.decode(c.values(), v, false) }

// DecodeExact is like Decode, but stores a number in an interface as a json.Number. A float64 rounds integers above 2^53.
func (c Config) DecodeExact(v any) error { return c.decode(c.values(), v, true) }

// DecodeDocuments is like DecodeExact, but stores each document of a YAML entry in the slice that v points to. An entry
// of another structured type is one document.
func (c Config) DecodeDocuments(v any) error {
	documents := c.documents()
	if documents == nil {
		return c.decode(nil, v, true)
	}
	list, _ := json.Marshal(documents) // They are valid JSON.
	return c.decode(list, v, true)
}

// documents leaves out the empty ones of several YAML documents, such as that after a final "---". It returns nil if
// the entry has no structured content.
func (c Config) documents() (all []json.RawMessage) {
	if one := c.message().GetJson(); len(one) > 0 {
		return []json.RawMessage{one}
	}
	if json.Unmarshal(c.message().GetJsonDocuments(), &all) != nil {
		return nil
	}
	return slices.DeleteFunc(all, func(document json.RawMessage) bool { return string(document) == "null" })
}

func (c Config) values() []byte {
	all := c.documents()
	if len(all) == 1 {
		return all[0]
	}
	return commonValues(all)
}

func (c Config) message() *pb.ConfigEntry {
	if c.entry == nil {
		return nil
	}
	return c.entry()
}

var formatTags = map[pb.ConfigType]string{pb.ConfigType_CONFIG_TYPE_YAML: "yaml", pb.ConfigType_CONFIG_TYPE_TOML: "toml"}

func (c Config) decode(content []byte, v any, exact bool) error {
	if len(content) == 0 {
		return errorf(ErrInvalidArgument, "%s/%s is deleted, or is not one document of a structured type such as JSON or YAML", c.Group, c.Name)
	}
	err := (&decoder{format: formatTags[c.message().GetType()], exact: exact}).unmarshal(content, v)
	if err == nil {
		return nil
	}
	if c.Secret { // Parsers quote what they read.
		return errorf(ErrInvalidArgument, "%s/%s does not fit %T; the reason is withheld, because it may be secret", c.Group, c.Name, v)
	}
	return &Error{Code: ErrInvalidArgument, Message: c.Group + "/" + c.Name + ": " + err.Error(), cause: err}
}

// ConfigOptions identify the application instance, and set up its cache.
type ConfigOptions struct {
	// Canary releases select instances by InstanceID and Labels. The default id is $STORE_INSTANCE, or else
	// SERVICE/NODE/ID of the first instance that the client registers, or else a name of this process.
	InstanceID string
	Labels     map[string]string
	// CacheDir keeps the last version that a subscription has accepted, so that it can start during an outage. That may be a
	// canary version, so use one directory for each instance.
	CacheDir string
	// CacheSecrets also writes secret entries to the cache, unencrypted.
	CacheSecrets bool
	// Resolve makes a subscription replace placeholders. It then delivers the same Version again when an entry that they
	// use changes. A result that holds a secret is secret.
	Resolve bool
}

func (o ConfigOptions) cacheKind() string {
	if o.Resolve {
		return "resolved"
	}
	return "config"
}

func (o ConfigOptions) instance(c *Client) *pb.ConfigInstance {
	return &pb.ConfigInstance{Id: cmp.Or(o.InstanceID, c.instanceID.get()), Labels: maps.Clone(o.Labels)}
}

// ResolveConfig reads the version of an entry that the instance should run, with its placeholders replaced. The result
// counts as secret, because a placeholder may lead to a secret. It is never cached.
func (c *Client) ResolveConfig(ctx context.Context, group, name string, options ConfigOptions) (Config, error) {
	reply, err := pb.NewConfigClient(c.calls()).Get(ctx, &pb.ConfigGetRequest{
		Namespace: c.namespace, Key: &pb.ConfigKey{Group: group, Name: name}, SeenBy: options.instance(c), Resolve: true, WithJson: true,
	})
	if err != nil {
		return Config{}, err
	}
	config := toConfig(reply.Entry)
	config.Secret = true
	return config, nil
}
