package store

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	pb "store.dev/store/storev1"
)

func yamlConfig(asJSON string) Config {
	return toConfig(&pb.ConfigEntry{Version: 1, Type: pb.ConfigType_CONFIG_TYPE_YAML, Json: []byte(asJSON)})
}

type Pool struct {
	MaxSize int `yaml:"max_size"`
	Idle    time.Duration
}

type tree struct {
	Children []*tree `yaml:"child_nodes"`
}

func TestDecodeFollowsTagsAndDurations(t *testing.T) {
	for _, c := range []struct {
		content string
		into    any
		want    string
	}{
		{`{"require_tls": true, "b_c": 2}`, &struct {
			RequireTLS bool `yaml:"require_tls,omitempty"`
			B          int  `toml:"b_c"`
			Kept       int  `yaml:"kept"`
		}{Kept: 3}, `{"RequireTLS":true,"B":2,"Kept":3}`},
		{`{"id": 1, "name": 2}`, &struct {
			Name  int `yaml:"id"`
			Title int `yaml:"name"`
		}{}, `{"Name":1,"Title":2}`},
		{`{"a": 1, "b": 2, "port": 3, "n": "4"}`, &struct { // As before the tags were followed.
			A    int `json:"a" yaml:"b"`
			Port int `yaml:"listen_port"`
			N    int `json:",string" yaml:"n"`
		}{}, `{"a":1,"Port":3,"N":"4"}`},
		{`{"a": "1us", "b": 5, "c": ["2ns"], "d": {"1": "3ns"}, "e": "7", "f": null}`, &struct {
			A, B time.Duration
			C    []*time.Duration
			D    map[int]time.Duration
			E    time.Duration `json:",string"`
			F    *time.Duration
		}{}, `{"A":1000,"B":5,"C":[2],"D":{"1":3},"E":"7","F":null}`},
		{`{"max_size": 1, "idle": "2ns"}`, &struct{ *Pool }{}, `{"MaxSize":1,"Idle":2}`},
		{`{"db": {"max_size": 1}}`, &struct {
			Pool `yaml:"db"`
		}{}, `{"MaxSize":1,"Idle":0}`},
		{`{"max_size": 1, "a": 2}`, &struct {
			A    int
			P    Pool           `yaml:",inline"`
			Rest map[string]int `yaml:",inline"`
		}{}, `{"A":2,"P":{"MaxSize":1,"Idle":0},"Rest":{"max_size":1}}`},
		{`{"child_nodes": [{"child_nodes": []}]}`, &tree{}, `{"Children":[{"Children":[]}]}`},
	} {
		err := yamlConfig(c.content).Decode(c.into)
		if got, _ := json.Marshal(c.into); err != nil || string(got) != c.want {
			t.Errorf("%s: got %s, %v", c.content, got, err)
		}
	}
}

func TestDecodeNamesTheKeyThatDoesNotFit(t *testing.T) {
	for content, key := range map[string]string{`[{"idle": "soon"}]`: "0: idle", `[{"max_size": "x"}]`: "0: max_size", `[1]`: "0: "} {
		if err := yamlConfig(content).Decode(&[]Pool{}); !errors.Is(err, ErrInvalidArgument) || !strings.Contains(err.Error(), key) {
			t.Errorf("%s: %v", content, err)
		}
	}
}

func TestOnlyDecodeExactChangesTheTypeOfNumbers(t *testing.T) {
	config := yamlConfig(`{"a": 9007199254740993}`)
	var rounded, exact map[string]any
	var documents []any
	err := errors.Join(config.Decode(&rounded), config.DecodeExact(&exact), config.DecodeDocuments(&documents))
	if got := fmt.Sprintf("%T %v %v", rounded["a"], exact, documents); err != nil || got != "float64 map[a:9007199254740993] [map[a:9007199254740993]]" {
		t.Fatal(got, err)
	}
}
