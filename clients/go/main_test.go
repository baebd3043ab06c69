package store_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"
	"google.golang.org/grpc"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

// testTimeout is the deadline for anything that should happen. It is generous, because the machine may be overloaded.
const testTimeout = 90 * time.Second

// TestMain runs the test binary again under the script with-node, unless that has already started a node.
// `go test -run TestReleased` needs no node.
func TestMain(m *testing.M) {
	flag.Parse()
	onlyReleased := regexp.MustCompile(`^\^?TestReleased[^|]*$`).MatchString(flag.Lookup("test.run").Value.String())
	if onlyReleased || os.Getenv("STORE_TEST_NODE") != "" {
		slog.SetDefault(slog.New(slog.DiscardHandler))
		goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("os/signal.NotifyContext.func1")) // The fuzzer leaves that one.
	}
	command := exec.Command("./with-node", os.Args...)
	command.Stdout, command.Stderr = os.Stdout, os.Stderr
	if err := command.Run(); err != nil {
		log.Fatal(err)
	}
}

// fixture gives a test its own namespace on the shared node, and a client with the administrator's token.
type fixture struct {
	*testing.T
	ctx       context.Context
	namespace string
	admin     *store.Client
}

// parallel runs a test beside others.
func parallel(t *testing.T, test func(*fixture)) {
	t.Parallel()
	alone(t, test)
}

// alone runs a test that compacts the history or counts goroutines. A panic of must fails only this test.
func alone(t *testing.T, test func(*fixture)) {
	defer func() {
		if cause := recover(); cause != nil {
			t.Fatalf("%v\n%s", cause, debug.Stack())
		}
	}()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	// The first call registers the removal of all temporary directories, which must follow the closing of the clients that cache there.
	t.TempDir()
	f := &fixture{T: t, ctx: ctx, namespace: fmt.Sprintf("t%x", rand.Uint64())}
	f.admin = f.client()
	test(f)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func errOf[T any](_ T, err error) error { return err }

func async(call func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- call() }()
	return result
}

func await[T any](f *fixture, values <-chan T) (value T) {
	f.Helper()
	select {
	case value = <-values:
	case <-f.ctx.Done():
		f.Fatal("timed out")
	}
	return value
}

func (f *fixture) client(options ...store.Option) *store.Client {
	client := must(store.New(append([]store.Option{store.WithNamespace(f.namespace), store.WithTimeout(testTimeout)}, options...)...))
	f.Cleanup(func() { client.Close() })
	return client
}

// equal compares the printed forms.
func (f *fixture) equal(got, want any) {
	f.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		f.Fatalf("got %v, want %v", got, want)
	}
}

func (f *fixture) is(err error, targets ...error) {
	f.Helper()
	for _, target := range targets {
		if !errors.Is(err, target) {
			f.Fatalf("got %v, want %v", err, target)
		}
	}
	if errors.Is(err, store.ErrNotApplied) && errors.Is(err, store.ErrOutcomeUnknown) {
		f.Fatalf("%v has both outcomes", err)
	}
}

func (f *fixture) ok(err error) {
	f.Helper()
	f.is(err, nil)
}

func (f *fixture) eventually(condition func() bool) {
	f.Helper()
	for !condition() {
		await(f, time.After(20*time.Millisecond))
	}
}

func (f *fixture) put(key, value string) int64 { return must(f.admin.Put(f.ctx, key, []byte(value))) }

func (f *fixture) get(key string) store.Entry {
	entry, _, err := f.admin.Get(f.ctx, key)
	return must(entry, err)
}

func (f *fixture) file(content string) string {
	path := filepath.Join(f.TempDir(), "file")
	f.ok(os.WriteFile(path, []byte(content), 0o600))
	return path
}

func (f *fixture) token(name, role string) string {
	request := &pb.CreateTokenRequest{Name: f.namespace + name, Roles: []string{role}, TtlMs: time.Hour.Milliseconds()}
	return must(pb.NewAccessClient(f.admin.Conn()).CreateToken(f.ctx, request)).Secret
}

func (f *fixture) serve(server *grpc.Server) *net.TCPAddr {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	go server.Serve(listener)
	f.Cleanup(server.Stop)
	return listener.Addr().(*net.TCPAddr)
}

// refusingAddress returns an address that refuses connections. It stays bound, so that no other process gets it.
func (f *fixture) refusingAddress() string {
	socket := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
	f.Cleanup(func() { syscall.Close(socket) })
	f.ok(syscall.Bind(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	return fmt.Sprint("127.0.0.1:", must(syscall.Getsockname(socket)).(*syscall.SockaddrInet4).Port)
}
