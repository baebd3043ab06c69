package store

import (
	"bytes"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
)

const conditionParent = "spring.config.activate."

var (
	conditionName = regexp.MustCompile(`^spring\.(profiles|config\.activate\.on(profile|cloudplatform))(\[\d+])?$`)
	relaxedName   = strings.NewReplacer("-", "", "_", "")
)

// commonValues merges the YAML documents that have no Spring profile condition, by the rules of ProfileDocuments in the
// Java client. It returns nil if no document has a condition, or if the documents cannot be merged.
func commonValues(documents []json.RawMessage) []byte {
	values, first, conditional := map[string]any{}, places{}, false
	for _, raw := range documents {
		var document map[string]any
		decoder := json.NewDecoder(bytes.NewReader(raw))
		decoder.UseNumber()
		if decoder.Decode(&document) != nil {
			return nil
		}
		if hasCondition(document, "") {
			conditional = true
		} else if !first.merge(document, "", values) {
			return nil
		}
	}
	if !conditional {
		return nil
	}
	merged, _ := json.Marshal(values) // They come from JSON.
	return merged
}

func hasCondition(mapping map[string]any, prefix string) bool {
	for key, value := range mapping {
		name := prefix + relaxedName.Replace(strings.ToLower(key))
		var found bool
		switch value := value.(type) {
		case map[string]any:
			found = strings.HasPrefix(conditionParent, name+".") && hasCondition(value, name+".")
		case []any:
			found = len(value) > 0 && conditionName.MatchString(name)
		default:
			found = value != nil && value != "" && conditionName.MatchString(name)
		}
		if found {
			return true
		}
	}
	return false
}

type place struct {
	parent map[string]any
	key    string
}

// places has the first position of each dotted name, because "a.b: 1" and "a: {b: 1}" are the same property.
type places map[string]place

// merge adds source to target. It returns false if a name is a mapping in one of them, and a value in the other.
func (p places) merge(source map[string]any, prefix string, target map[string]any) bool {
	for _, key := range slices.Sorted(maps.Keys(source)) {
		name, value := prefix+key, source[key]
		if children, ok := value.(map[string]any); ok {
			merged, ok := target[key].(map[string]any)
			if target[key] == nil {
				merged, ok = map[string]any{}, true
			}
			if !ok || !p.merge(children, name+".", merged) {
				return false
			}
			if len(merged) > 0 || len(children) == 0 {
				target[key] = merged
			}
			continue
		}
		if _, known := p[name]; !known {
			p[name] = place{target, key}
		}
		at := p[name]
		if _, isMapping := at.parent[at.key].(map[string]any); !isMapping {
			at.parent[at.key] = value
		} else if value != nil {
			return false
		}
	}
	return true
}
