package store

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	pb "store.dev/store/storev1"
)

// StartWithFirstMember lets a test decide which member fails.
func (c *Client) StartWithFirstMember() *Client {
	c.links.mu.Lock()
	defer c.links.mu.Unlock()
	c.links.current = c.links.endpoints[0]
	return c
}

// KnowsPrincipal reports whether the client has learned whose token it has.
func (c *Client) KnowsPrincipal() bool { return c.links.token.current().principal.Load() != nil }

// WithLookup replaces DNS.
func WithLookup(lookup func(context.Context, string) ([]string, error)) Option {
	return func(s *settings) { s.lookup = lookup }
}

func TestRetriesMatchTheSharedTable(t *testing.T) {
	content, err := os.ReadFile("../cases/retries.tsv")
	if err != nil {
		t.Fatal(err)
	}
	rows := 0
	for _, line := range strings.Split(strings.TrimSpace(string(content)), "\n") {
		if strings.HasPrefix(line, "#") {
			continue
		}
		rows++
		columns := strings.Split(line, "\t")
		for kind, want := range columns[1:] {
			if got := Code(columns[0]).reaction(workKind(kind)); string(got) != want {
				t.Errorf("%s, column %d: got %s, want %s", columns[0], kind+1, got, want)
			}
		}
	}
	if rows != len(retries)+1 { // The last row is for all other codes.
		t.Errorf("the file has %d rows, and the client %d", rows, len(retries)+1)
	}
}

// ExpireLocally has the effect of an outage that lasts for the TTL.
func (l *Lock) ExpireLocally() { l.lease.lose(errorf(ErrLeaseNotFound, "expired")) }

func TestOnlyOldTemporaryFilesAreRemoved(t *testing.T) {
	directory, old := t.TempDir(), time.Unix(1, 0)
	files := map[string]time.Time{"store-1.part": old, "store-2.part": time.Now(), "foreign.part": old}
	for name, modified := range files {
		path := filepath.Join(directory, name)
		if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Chtimes(path, modified, modified)); err != nil {
			t.Fatal(err)
		}
	}
	stream := resumable{client: &Client{}}
	stream.writeCache(newCacheFile(directory, "config", "n"), &pb.ConfigEntry{})
	for name := range files {
		if _, err := os.Stat(filepath.Join(directory, name)); (err != nil) != (name == "store-1.part") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestClientsSpreadOverMembers(t *testing.T) {
	first := map[string]bool{}
	for range 100 {
		client, err := New(WithEndpoints("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"))
		if err != nil {
			t.Fatal(err)
		}
		first[client.links.current.address] = true
		client.Close()
	}
	if len(first) != 3 {
		t.Fatal(first)
	}
}

// An empty result stands for an error.
var (
	timeoutCases = map[string]string{
		"5": "5s", "0.5": "500ms", "250ms": "250ms", "1h30m": "1h30m0s", "2 Minutes": "2m0s", "PT1M5S": "1m5s", "P1D": "24h0m0s",
		"": "", "0": "", "-1s": "", "30m1h": "", "5x": "", "1w": "", "P": "", "99999999999999999999h": "",
	}
	endpointCases = map[string]string{
		"a": "a:7400", "a:1, b:2;A:1": "a:1,b:2", "[::1]": "[::1]:7400", `"http://a:1/"`: "a:1", "[fe80::1%eth0]:1": "[fe80::1%eth0]:1",
		",": "", "a:": "", ":1": "", "a:65536": "", "::1:7400": "", "https://a:1": "", "[a]:1": "",
	}
)

func FuzzParseTimeout(f *testing.F) {
	for text := range timeoutCases {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		timeout, err := parseTimeout(text)
		if want, known := timeoutCases[text]; known && (timeout.String() != cmp.Or(want, "0s") || (err != nil) != (want == "")) {
			t.Fatalf("%q: got %v, %v", text, timeout, err)
		}
		if again, _ := parseTimeout(timeout.String()); again != timeout {
			t.Fatalf("%q: %v became %v", text, timeout, again)
		}
	})
}

func FuzzParseEndpoints(f *testing.F) {
	for text := range endpointCases {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		endpoints, err := parseEndpoints(text)
		joined := strings.Join(endpoints, ",")
		if want, known := endpointCases[text]; known && joined != want || (err != nil) != (joined == "") {
			t.Fatalf("%q: got %v, %v", text, endpoints, err)
		}
		if again, _ := parseEndpoints(joined); !slices.Equal(again, endpoints) {
			t.Fatalf("%q: %v became %v", text, endpoints, again)
		}
	})
}

// The file in testdata has the first cache format, which later versions must still read.
var fixtureCache = newCacheFile("testdata", "config", "default", "g", "n")

func TestFirstCacheFormatIsReadable(t *testing.T) {
	entry := &pb.ConfigEntry{}
	if err := fixtureCache.read(entry); string(entry.GetContent()) != "v1" {
		t.Fatal(entry, err)
	}
}

func FuzzDamagedCacheIsRefused(f *testing.F) {
	intact, err := os.ReadFile(fixtureCache.path)
	if err != nil {
		f.Fatal(err)
	}
	for _, seed := range [][]byte{nil, intact, intact[:20], intact[:40], bytes.Replace(intact, []byte("v1"), []byte("v2"), 1)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		if entry := (&pb.ConfigEntry{}); decodeCache(content, entry) != bytes.Equal(content, intact) {
			t.Fatal(entry)
		}
	})
}

func TestSequencerStaysWithinWindow(t *testing.T) {
	s := newSequencer()
	ctx, cancel := context.WithCancel(context.Background())
	oldest, _ := s.begin(ctx)
	for range operationWindow - 1 {
		id, _ := s.begin(ctx)
		if s.end(id); id.AcknowledgedBelow != 1 {
			t.Fatalf("%v acknowledges a write in flight", id)
		}
	}
	cancel()
	if id, err := s.begin(ctx); !errors.Is(err, ErrNotApplied) {
		t.Fatal(id, err)
	}
	s.end(oldest)
	if id, _ := s.begin(context.Background()); id.AcknowledgedBelow != operationWindow+1 {
		t.Fatal(id)
	}
}
