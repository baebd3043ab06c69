package store_test

import (
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

func TestConnectionErrorsNameTheCause(t *testing.T) {
	parallel(t, func(f *fixture) {
		for hint, option := range map[string]store.Option{
			"set STORE_CA to the CA": store.WithCA("system"),
			"accepts only TLS":       store.WithCA(""),
			"set STORE_SERVER_NAME":  store.WithServerName("other.test"),
			"serves plaintext":       store.WithEndpoints(f.proxy().address),
			"check STORE_ENDPOINTS":  store.WithEndpoints(f.refusingAddress()),
		} {
			client := f.client(option, store.WithTimeout(200*time.Millisecond))
			f.Log("expecting:", hint)
			f.eventually(func() bool { // The handshake may take longer than a call.
				err := errOf(client.Put(f.ctx, "a", nil))
				f.is(err, store.ErrNotApplied)
				return strings.Contains(err.Error(), hint) && strings.Contains(errOf(client.SubscribeService(f.ctx, "s")).Error(), hint)
			})
		}
	})
}

func TestFilesFromWindows(t *testing.T) {
	parallel(t, func(f *fixture) {
		convert := func(text string) string { return f.file("\ufeff" + strings.ReplaceAll(text+"\n", "\n", "\r\n")) }
		token := f.token("a", "writer")
		client := f.client(store.WithToken("@"+convert(token)), store.WithCA(convert(string(must(os.ReadFile(os.Getenv("STORE_CA")))))))
		must(client.Put(f.ctx, "a", nil))
		for _, verb := range []string{"%+v", "%#v", "%s"} {
			f.equal(strings.Contains(fmt.Sprintf(verb, client), token), false)
		}
	})
}

func TestClientCertificateIsPresented(t *testing.T) {
	parallel(t, func(f *fixture) {
		base := filepath.Join(os.Getenv("STORE_TEST_NODE"), "certificates", "node1")
		pair := must(tls.LoadX509KeyPair(base+".pem", base+"-key.pem"))
		p := f.proxy(grpc.Creds(credentials.NewTLS(&tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAnyClientCert})))
		client := f.client(store.WithEndpoints(p.address), store.WithServerName("localhost"), store.WithCertificate(base+".pem", base+"-key.pem"))
		must(client.Put(f.ctx, "a", nil))
	})
}

func TestInvalidSettings(t *testing.T) {
	parallel(t, func(f *fixture) {
		for _, option := range []store.Option{
			store.WithToken("hunter2 hunter2"), store.WithToken("@" + f.file("")), store.WithToken("@" + f.TempDir()),
			store.WithCA(f.file("hunter2")), store.WithCertificate("", "key"), store.WithCertificate("cert", "-----BEGIN hunter2"),
			store.WithNamespace("Upper"), store.WithTimeout(0), store.WithEndpoints("host:0"), store.WithEndpoints(""),
			store.WithNamespace(""),
		} {
			err := errOf(store.New(option))
			f.is(err, store.ErrInvalidArgument)
			f.equal(strings.Contains(err.Error(), "hunter2"), false)
		}
	})
}

func TestTokenLeavesLoopbackOnlyWithTLS(t *testing.T) {
	parallel(t, func(f *fixture) {
		// Not a loopback address, but it leads to this machine.
		remote := store.WithEndpoints(strings.Replace(f.proxy().address, "127.0.0.1", "0.0.0.0", 1))
		err := errOf(store.New(remote, store.WithCA("")))
		f.is(err, store.ErrInvalidArgument)
		f.equal(strings.Contains(err.Error(), "WithInsecurePlaintext"), true)
		must(f.client(remote, store.WithCA(""), store.WithInsecurePlaintext()).Put(f.ctx, "a", nil))
	})
}

func TestVariablesNeverSelectAnUnsafeDefault(t *testing.T) {
	refused := func(t *testing.T, want string, options ...store.Option) {
		if err := errOf(store.New(options...)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
	for _, variable := range []string{"STORE_NAMESPACE", "STORE_CA", "STORE_CERT", "STORE_SERVER_NAME", "STORE_TOKEN"} {
		t.Run(variable, func(t *testing.T) {
			t.Setenv(variable, "")
			refused(t, variable+" is set but empty")
		})
	}
	t.Setenv("STORE_CA", "") // This restores the variable afterwards.
	os.Unsetenv("STORE_CA")
	refused(t, "could read the token", store.WithEndpoints(os.Getenv("STORE_ENDPOINTS"),
		strings.Replace(os.Getenv("STORE_ENDPOINTS"), "127.0.0.1", "0.0.0.0", 1)))
}

func TestStreamsOutlastTokenOnlyIfItIsInFile(t *testing.T) {
	parallel(t, func(f *fixture) {
		token := f.token("old", "writer")
		file := f.file(token)
		client := f.client(store.WithToken("@" + file))
		watch := must(client.Watch(f.ctx, "a", store.WatchOptions{}))
		_, versions := f.subscribe(client, store.ConfigOptions{})
		lease := must(client.Lease(f.ctx, testTimeout))
		registration := must(client.Register(f.ctx, instance("a", 80, 1), time.Second))
		fixed := f.client(store.WithToken(token))
		fixedWatch := must(fixed.Watch(f.ctx, "a", store.WatchOptions{}))
		fixedRegistration := must(fixed.Register(f.ctx, instance("b", 81, 1), 2*time.Second))

		must(pb.NewAccessClient(f.admin.Conn()).RevokeToken(f.ctx, &pb.RevokeTokenRequest{Name: f.namespace + "old"}))
		f.is(errOf(fixedWatch.Next(f.ctx)), store.ErrUnauthenticated)
		await(f, fixedRegistration.Context().Done())
		f.is(errOf(client.Put(f.ctx, "b", nil)), store.ErrUnauthenticated, store.ErrNotApplied)
		revision := f.put("a", "1")
		f.publish("one")

		f.ok(os.WriteFile(file, []byte(f.token("new", "writer")), 0o600))
		must(client.Put(f.ctx, "b", nil, store.WithLease(lease.ID())))
		f.equal(must(watch.Next(f.ctx)).Revision, revision)
		f.equal(await(f, versions).Content(), "one")
		f.ok(registration.Context().Err())
	})
}

func TestRotatedCAIsTrusted(t *testing.T) {
	parallel(t, func(f *fixture) {
		other := httptest.NewTLSServer(nil)
		other.Close()
		file := f.file(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: other.Certificate().Raw})))
		client := f.client(store.WithCA(file))
		f.ok(os.WriteFile(file, must(os.ReadFile(os.Getenv("STORE_CA"))), 0o600))
		must(client.Put(f.ctx, "a", nil))
	})
}

func TestCAFromPipeIsReadOnce(t *testing.T) {
	parallel(t, func(f *fixture) {
		pipe := filepath.Join(f.TempDir(), "ca")
		f.run("mkfifo", pipe)
		go os.WriteFile(pipe, must(os.ReadFile(os.Getenv("STORE_CA"))), 0o600)
		must(f.client(store.WithCA(pipe)).Put(f.ctx, "a", nil))
	})
}
