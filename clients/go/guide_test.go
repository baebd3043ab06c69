package store_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

func guide() string { return string(must(os.ReadFile("../../docs/guides/go-client.md"))) }

func TestGuideShowsTestedCode(t *testing.T) {
	normalize := func(code string) string { return strings.Join(strings.Fields(code), " ") }
	tested := normalize(string(must(os.ReadFile("examples/shop/main.go"))) + string(must(os.ReadFile("guide_test.go"))))
	blocks := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllStringSubmatch(guide(), -1)
	if len(blocks) == 0 {
		t.Fatal("the guide has no Go code")
	}
	for _, block := range blocks {
		if !strings.Contains(tested, normalize(block[1])) {
			t.Errorf("this block is in neither the example nor guide_test.go:\n%s", block[1])
		}
	}
}

func (f *fixture) run(name string, args ...string) {
	if output, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		f.Fatalf("%s %v: %v\n%s", name, args, err, output)
	}
}

// startExample runs the example with the guide's role. The script check has built it outside the checkout.
func (f *fixture) startExample() *exec.Cmd {
	program := os.Getenv("STORE_TEST_EXAMPLE")
	if program == "" {
		program = filepath.Join(f.TempDir(), "shop")
		f.run("go", "build", "-o", program, "./examples/shop")
	}
	f.run(os.Getenv("STORE_BIN"), "role", "add", f.namespace)
	for _, grant := range regexp.MustCompile(`store role grant go-shop (.*)`).FindAllStringSubmatch(guide(), -1) {
		f.run(os.Getenv("STORE_BIN"), append([]string{"role", "grant", "-n", f.namespace, f.namespace}, strings.Fields(grant[1])...)...)
	}
	example := exec.CommandContext(f.ctx, program)
	example.Env = append(os.Environ(), "STORE_NAMESPACE="+f.namespace, "STORE_TOKEN="+f.token("a", f.namespace))
	example.Stderr = os.Stderr
	f.ok(example.Start())
	f.Cleanup(func() { example.Wait() })
	return example
}

func TestExampleService(t *testing.T) {
	parallel(t, func(f *fixture) {
		prices := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, 3) }))
		defer prices.Close()
		must(f.admin.Register(f.ctx, store.Instance{Service: "prices", Address: "127.0.0.1", Port: prices.Listener.Addr().(*net.TCPAddr).Port}, testTimeout))
		example := f.startExample()
		shop := must(f.admin.SubscribeService(f.ctx, "shop"))
		var instances []store.Instance
		for len(instances) == 0 {
			instances = must(shop.Next(f.ctx))
		}
		page := func() string {
			response := must(prices.Client().Get("http://" + instances[0].HostPort()))
			defer response.Body.Close()
			return string(must(io.ReadAll(response.Body)))
		}
		f.eventually(func() bool { return page() == "Welcome! Tea costs 3.\n" })
		f.publishDraft(&pb.ConfigDraft{Key: &pb.ConfigKey{Group: "shop", Name: "greeting"}, Content: []byte("Hello")})
		f.eventually(func() bool { return page() == "Hello! Tea costs 3.\n" })
		f.ok(example.Process.Signal(syscall.SIGTERM))
		f.ok(example.Wait())
		f.awaitInstances(shop)
	})
}

func TestGuideTransaction(t *testing.T) {
	parallel(t, func(f *fixture) {
		client, ctx := f.admin, f.ctx
		f.put("stock/tea", "5")
		result, err := client.Txn(ctx, store.Txn{
			If:   []store.Condition{store.ValueIs("stock/tea", []byte("5"))},
			Then: []store.Op{store.OpPut("stock/tea", []byte("4"))},
		})
		f.equal(must(result, err).Succeeded, true)
	})
}

func writeReport(ctx context.Context, client *store.Client) error {
	lock, err := client.Lock(ctx, "report", 30*time.Second)
	if err != nil {
		return err
	}
	defer lock.Unlock(ctx)
	_, err = client.Put(lock.Context(), "report/state", []byte("done"), lock.Fence())
	return err
}

func TestGuideLock(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.ok(writeReport(f.ctx, f.admin))
		f.equal(string(f.get("report/state").Value), "done")
	})
}

func TestGuideElection(t *testing.T) {
	parallel(t, func(f *fixture) {
		client := f.admin
		ctx, cancel := context.WithCancel(f.ctx)
		schedule := func(ctx context.Context, fence store.Fence) error {
			defer cancel()
			return errOf(client.Put(ctx, "plan", []byte("done"), fence))
		}
		f.is(func() error {
			return client.Lead(ctx, "scheduler", []byte("host-1"), 15*time.Second, func(ctx context.Context, lock *store.Lock) error {
				return schedule(ctx, lock.Fence())
			})
		}(), context.Canceled)
		f.equal(string(f.get("plan").Value), "done")
	})
}

func TestGuideConfigSet(t *testing.T) {
	parallel(t, func(f *fixture) {
		client, ctx := f.admin, f.ctx
		f.publishDraft(&pb.ConfigDraft{Key: &pb.ConfigKey{Group: "shop", Name: "db.yaml"}, Type: pb.ConfigType_CONFIG_TYPE_YAML, Content: []byte("idle_timeout: 30s")})
		var applied string
		reconfigure := func(idle time.Duration, all []store.Config) error {
			applied = fmt.Sprint(idle, len(all))
			return nil
		}
		selection := store.ConfigSelection{Entries: []string{"shop/db.yaml"}, Groups: []string{"features"}}
		_, err := client.SubscribeConfigSet(ctx, selection, store.ConfigOptions{}, func(_ context.Context, set store.ConfigSet) error {
			var db struct {
				IdleTimeout time.Duration `yaml:"idle_timeout"`
			}
			entry, _ := set.Get("shop", "db.yaml")
			if err := entry.Decode(&db); err != nil {
				return err
			}
			return reconfigure(db.IdleTimeout, set.All())
		})
		f.equal(must(applied, err), "30s 1")
	})
}

func TestGuideResolver(t *testing.T) {
	parallel(t, func(f *fixture) {
		client := f.admin
		port, _ := f.backend()
		must(client.Register(f.ctx, store.Instance{Service: "prices", Address: "127.0.0.1", Port: port}, testTimeout))
		conn, err := grpc.NewClient("store:///prices",
			grpc.WithResolvers(client.Resolver()), grpc.WithTransportCredentials(insecure.NewCredentials()))
		defer must(conn, err).Close()
		f.equal(must(f.call(conn, false)), port)
	})
}
