package store_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

// runCases runs one list of the cases that all clients share, which clients/README.md describes.
func runCases[C any](t *testing.T, kind string, test func(*fixture, C)) {
	t.Parallel()
	var all map[string][]json.RawMessage
	must(0, json.Unmarshal(must(os.ReadFile("../cases/answers.json")), &all))
	if len(all[kind]) == 0 {
		t.Fatal("no cases")
	}
	for _, text := range all[kind] {
		var named struct{ Name string }
		var given C
		must(0, errors.Join(json.Unmarshal(text, &named), json.Unmarshal(text, &given)))
		t.Run(named.Name, func(t *testing.T) { parallel(t, func(f *fixture) { test(f, given) }) })
	}
}

type pickCase struct {
	Instances     []json.RawMessage
	ServicePolicy json.RawMessage `json:"service_policy"`
	Policies      map[string]string
	Failing       []string
	Canary        struct {
		Policy string
		Labels map[string]string
	}
	Caller struct {
		Zone, Region string
		Labels       map[string]string
	}
	Shares map[string]float64
}

func policyDraft(service, text string) *pb.ConfigDraft {
	return &pb.ConfigDraft{Key: &pb.ConfigKey{Group: "store.traffic", Name: service}, Type: pb.ConfigType_CONFIG_TYPE_YAML, Content: []byte(text)}
}

func (c pickCase) setUp(f *fixture) {
	for _, fields := range c.Instances {
		i := &pb.Instance{}
		f.ok(protojson.Unmarshal(fields, i))
		i.Service, i.Node, i.Address = cmp.Or(i.Service, "s"), "n", "127.0.0.1"
		i.Checks = append(i.Checks, &pb.Check{Name: "up", Kind: &pb.Check_Reported{Reported: &pb.ReportedCheck{}}, Initial: pb.HealthStatus_HEALTH_STATUS_PASSING})
		if len(i.Ports) == 0 {
			i.Ports = []*pb.Port{{Number: 80}}
		}
		must(f.discovery().Register(f.ctx, &pb.RegisterRequest{Namespace: f.namespace, Instance: i}))
	}
	if policy := (&pb.ServicePolicy{}); c.ServicePolicy != nil {
		f.ok(protojson.Unmarshal(c.ServicePolicy, policy))
		must(f.discovery().SetPolicy(f.ctx, &pb.SetPolicyRequest{Namespace: f.namespace, Service: "s", Policy: policy}))
	}
	for _, id := range c.Failing {
		must(f.discovery().UpdateCheck(f.ctx, &pb.UpdateCheckRequest{Namespace: f.namespace, Ref: ref(id), Check: "up", Status: pb.HealthStatus_HEALTH_STATUS_CRITICAL}))
	}
	for service, policy := range c.Policies {
		f.publishDraft(policyDraft(service, policy))
	}
	if c.Canary.Policy != "" {
		rule := &pb.ConfigGrayRule{Labels: c.Canary.Labels}
		must(f.configs().StartGray(f.ctx, &pb.ConfigStartGrayRequest{Namespace: f.namespace, Allow: harms, Draft: policyDraft("s", c.Canary.Policy), Rule: rule}))
	}
}

// hasShares compares the picks with percentages by ID:PORT.
func hasShares(service *store.Service, want map[string]float64) bool {
	const picks = 10_000
	shares := map[string]float64{}
	for range picks {
		instance, err := service.Pick()
		name := fmt.Sprint(instance.ID, ":", instance.Port)
		if errors.Is(err, store.ErrNoInstances) {
			name = "none"
		}
		shares[name] += 100.0 / picks
	}
	return maps.EqualFunc(shares, want, func(a, b float64) bool { return math.Abs(a-b) < 2 })
}

func TestPickCases(t *testing.T) {
	runCases(t, "picks", func(f *fixture, c pickCase) {
		c.setUp(f)
		client := f.client(store.WithZone(c.Caller.Zone, c.Caller.Region), store.WithCaller("caller", c.Caller.Labels))
		service := must(client.SubscribeService(f.ctx, "s"))
		f.eventually(func() bool { return hasShares(service, c.Shares) })
	})
}

type valueCase struct {
	Type, Content string
	Documents     json.RawMessage
	Values        json.RawMessage // Only for several documents that have values.
}

func TestValueCases(t *testing.T) {
	runCases(t, "values", func(f *fixture, c valueCase) {
		draft := &pb.ConfigDraft{Key: entryKey, Type: pb.ConfigType(pb.ConfigType_value["CONFIG_TYPE_"+strings.ToUpper(c.Type)]), Content: []byte(c.Content)}
		f.publishDraft(draft)
		_, versions := f.subscribe(f.admin, store.ConfigOptions{})
		config := await(f, versions)
		var got, want []any
		expected := json.NewDecoder(bytes.NewReader(c.Documents))
		expected.UseNumber()
		f.ok(errors.Join(expected.Decode(&want), config.DecodeDocuments(&got)))
		f.equal(fmt.Sprintf("%#v", got), fmt.Sprintf("%#v", want))
		if len(want) == 1 {
			var only any
			f.ok(config.DecodeExact(&only))
			f.equal(only, want[0])
		} else if c.Values != nil {
			var common, wantCommon any
			expected = json.NewDecoder(bytes.NewReader(c.Values))
			expected.UseNumber()
			f.ok(errors.Join(expected.Decode(&wantCommon), config.DecodeExact(&common)))
			f.equal(common, wantCommon)
		} else {
			f.equal(errors.Is(config.Decode(new(any)), store.ErrInvalidArgument), true)
		}
	})
}

type readCase struct {
	Stored map[string]string
	Keys   []string
	Values []*string
}

func TestReadCases(t *testing.T) {
	runCases(t, "reads", func(f *fixture, c readCase) {
		for key, value := range c.Stored {
			f.put(key, value)
		}
		var txn store.Txn
		for _, key := range c.Keys {
			txn.Then = append(txn.Then, store.OpGet(key))
		}
		reads := must(f.admin.Txn(f.ctx, txn)).Reads
		f.equal(len(reads), len(c.Values))
		for i, want := range c.Values {
			f.equal(reads[i] == nil && want == nil || reads[i] != nil && want != nil && string(reads[i].Value) == *want, true)
		}
	})
}
