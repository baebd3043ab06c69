package store_test

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"math/big"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

// issue returns a certificate, which is a CA if there is no issuer.
func issue(issuer *tls.Certificate, name string, lifetime time.Duration) *tls.Certificate {
	public, private, _ := ed25519.GenerateKey(rand.Reader)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: pkix.Name{CommonName: name}, IPAddresses: []net.IP{{127, 0, 0, 1}},
		NotBefore: time.Now().Add(-time.Minute), NotAfter: time.Now().Add(lifetime), IsCA: issuer == nil, BasicConstraintsValid: true,
	}
	if issuer == nil {
		issuer = &tls.Certificate{Leaf: template, PrivateKey: private}
	}
	der := must(x509.CreateCertificate(rand.Reader, template, issuer.Leaf, public, issuer.PrivateKey))
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private, Leaf: must(x509.ParseCertificate(der))}
}

func certPEM(c *tls.Certificate) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Leaf.Raw}))
}

func keyPEM(c *tls.Certificate) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(c.PrivateKey))}))
}

func presented(ctx context.Context) *x509.Certificate {
	remote, _ := peer.FromContext(ctx)
	return remote.AuthInfo.(credentials.TLSInfo).State.PeerCertificates[0]
}

// secured is a member that authenticates by client certificates, and checks their expiry for each message.
type secured struct {
	*fixture
	*proxy
	ca                        *tls.Certificate
	roots                     *x509.CertPool
	caFile, certFile, keyFile string
	refused                   atomic.Int32
	lastExpiry                atomic.Int64
}

func (f *fixture) secured() *secured {
	s := &secured{fixture: f, ca: issue(nil, "ca", time.Hour), roots: x509.NewCertPool(), certFile: f.file(""), keyFile: f.file("")}
	s.roots.AddCert(s.ca.Leaf)
	s.caFile = f.file(certPEM(s.ca))
	s.proxy = f.proxy(grpc.Creds(credentials.NewTLS(&tls.Config{
		Certificates: []tls.Certificate{*issue(s.ca, "node", time.Hour)}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: s.roots,
	})))
	s.inject(s.authenticate)
	return s
}

func (s *secured) authenticate(ctx context.Context, _ string, _ bool) error {
	if time.Now().After(presented(ctx).NotAfter) {
		s.refused.Add(1)
		return refusal("UNAUTHENTICATED")
	}
	s.lastExpiry.Store(presented(ctx).NotAfter.Unix())
	return nil
}

func (s *secured) install(c *tls.Certificate) *tls.Certificate {
	s.ok(errors.Join(os.WriteFile(s.certFile, []byte(certPEM(c)), 0o600), os.WriteFile(s.keyFile, []byte(keyPEM(c)), 0o600)))
	return c
}

// keepRenewing installs short-lived certificates, so that a test may take any time to start. stop returns the last one.
func (s *secured) keepRenewing(lifetime time.Duration) (stop func() *tls.Certificate) {
	last, stopped := s.install(issue(s.ca, "app", lifetime)), make(chan *tls.Certificate)
	go func() {
		for {
			select {
			case <-time.After(lifetime / 4):
				last = s.install(issue(s.ca, "app", lifetime))
			case stopped <- last:
				return
			case <-s.ctx.Done():
				return
			}
		}
	}()
	return func() *tls.Certificate { return await(s.fixture, stopped) }
}

// forEachCertificateSource runs a test with files, and with a callback that reads them.
func forEachCertificateSource(t *testing.T, test func(s *secured, connect func() *store.Client)) {
	t.Parallel()
	for _, source := range []string{"files", "callback"} {
		t.Run(source, func(t *testing.T) {
			parallel(t, func(f *fixture) {
				s := f.secured()
				options := []store.Option{store.WithEndpoints(s.address), store.WithToken(""), store.WithCA(s.caFile), store.WithCertificate(s.certFile, s.keyFile)}
				if source == "callback" {
					options = append(options, store.WithTLSConfig(&tls.Config{RootCAs: s.roots, GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
						pair, err := tls.LoadX509KeyPair(s.certFile, s.keyFile)
						return &pair, err
					}}))
				}
				test(s, func() *store.Client { return f.client(options...) })
			})
		})
	}
}

func TestRenewedCertificateCostsNothing(t *testing.T) {
	forEachCertificateSource(t, func(s *secured, connect func() *store.Client) {
		stopRenewing := s.keepRenewing(16 * time.Second)
		client := connect()
		a := s.application(client, time.Hour)
		held := must(s.admin.Lock(s.ctx, "l", time.Hour))
		granted := async(func() error { return errOf(client.Lock(s.ctx, "l", time.Hour)) })
		s.awaitWaiters(1)
		go s.admin.Lock(s.ctx, "l", time.Hour)
		s.awaitWaiters(2)
		a.expectWorking("1")

		old := stopRenewing()
		s.install(issue(s.ca, "app", time.Hour))
		s.eventually(func() bool {
			s.equal(a.countStale(), 0)
			return time.Now().After(old.Leaf.NotAfter)
		})
		a.expectWorking("2")
		s.ok(held.Unlock(s.ctx))
		s.ok(await(s.fixture, granted))
		s.equal(s.refused.Load(), 0)
	})
}

func TestLateCertificateEndsNoStream(t *testing.T) {
	forEachCertificateSource(t, func(s *secured, connect func() *store.Client) {
		stopRenewing := s.keepRenewing(12 * time.Second)
		client := connect()
		a := s.application(client, time.Hour)
		await(s.fixture, time.After(time.Until(stopRenewing().Leaf.NotAfter)))
		revision := s.put("a", "0")
		s.eventually(a.watch.Stale)
		ctx, cancel := context.WithTimeout(s.ctx, 3*time.Second)
		defer cancel()
		s.equal(strings.Contains(errOf(client.Put(ctx, "b", nil)).Error(), "the client certificate"), true)
		s.install(issue(s.ca, "app", time.Hour))
		must(client.Put(s.ctx, "b", nil))
		s.equal(must(a.watch.Next(s.ctx)).Revision, revision)
		a.expectWorking("1")
	})
}

func TestUnusableFilesKeepTheConnection(t *testing.T) {
	parallel(t, func(f *fixture) {
		s := f.secured()
		first := s.install(issue(s.ca, "app", time.Hour))
		client := f.client(store.WithEndpoints(s.address), store.WithToken(""), store.WithCA(s.caFile), store.WithCertificate(s.certFile, s.keyFile))
		a := f.application(client, time.Hour)
		next := issue(s.ca, "app", 2*time.Hour)
		for _, change := range [][2]string{
			{s.certFile, certPEM(next)}, // The key does not match yet.
			{s.certFile, certPEM(first)[:100]},
			{s.certFile, certPEM(first)},
			{s.caFile, certPEM(issue(nil, "next", time.Hour))},
		} {
			f.ok(os.WriteFile(change[0], []byte(change[1]), 0o600))
			await(f, time.After(1500*time.Millisecond))
			must(client.Put(f.ctx, "b", nil))
			f.equal(a.countStale(), 0)
		}
		f.ok(os.WriteFile(s.caFile, []byte(certPEM(s.ca)), 0o600))
		s.install(next)
		f.eventually(func() bool { return s.lastExpiry.Load() == next.Leaf.NotAfter.Unix() })
		a.expectWorking("1")
	})
}

// loseFirstPut runs change when the node has applied the first put, and drops the response.
func loseFirstPut(change func(), then fault) fault {
	var lost atomic.Bool
	return func(ctx context.Context, method string, isResponse bool) error {
		if method == "Put" && isResponse && !lost.Swap(true) {
			change()
			return errCut
		}
		return then(ctx, method, isResponse)
	}
}

func TestWriteIsRepeatedOnlyUnderTheSameCertificateName(t *testing.T) {
	forEachCertificateSource(t, func(s *secured, connect func() *store.Client) {
		s.install(issue(s.ca, "app", time.Hour))
		client := connect()
		s.inject(loseFirstPut(func() { s.install(issue(s.ca, "app", time.Hour)) }, s.authenticate))
		must(client.Put(s.ctx, "a", nil))
		s.inject(loseFirstPut(func() { s.install(issue(s.ca, "other", time.Hour)) }, s.authenticate))
		s.is(errOf(client.Put(s.ctx, "a", nil)), store.ErrOutcomeUnknown)
		s.equal(s.count("Put"), 3)
		must(client.Put(s.ctx, "a", nil))
	})
}

func TestWriteIsRepeatedOnlyUnderTheSamePrincipal(t *testing.T) {
	parallel(t, func(f *fixture) {
		var valid atomic.Value
		valid.Store("app.1")
		sent := func(ctx context.Context) string {
			return strings.TrimPrefix(metadata.ValueFromIncomingContext(ctx, "authorization")[0], "Bearer ")
		}
		p := f.proxy()
		p.principal = func(ctx context.Context) string { return strings.Split(sent(ctx), ".")[0] }
		authenticate := func(ctx context.Context, _ string, isResponse bool) error {
			if !isResponse && sent(ctx) != valid.Load() {
				return refusal("UNAUTHENTICATED")
			}
			return nil
		}
		client := f.clientAt(p.address, testTimeout, store.WithTokenFunc(func(context.Context) (string, time.Time, error) {
			return valid.Load().(string), time.Time{}, nil
		}))
		f.eventually(func() bool { return errOf(client.Put(f.ctx, "b", nil)) == nil && client.KnowsPrincipal() })
		p.inject(loseFirstPut(func() { valid.Store("app.2") }, authenticate))
		must(client.Put(f.ctx, "a", nil))
		p.inject(loseFirstPut(func() { valid.Store("other.1") }, authenticate))
		f.is(errOf(client.Put(f.ctx, "a", nil)), store.ErrOutcomeUnknown, store.ErrUnauthenticated)
		f.equal(f.get("a").Version, 2)
		must(client.Put(f.ctx, "a", nil))
	})
}

func TestTokenFuncIsAskedBeforeTheExpiry(t *testing.T) {
	parallel(t, func(f *fixture) {
		var token atomic.Value
		token.Store("")
		errDown := errors.New("the provider is down")
		client := f.client(store.WithTokenFunc(func(context.Context) (string, time.Time, error) {
			if token.Load() == "" {
				return "", time.Time{}, errDown
			}
			return token.Load().(string), time.Now().Add(2 * time.Second), nil
		}))
		f.is(errOf(client.Put(f.ctx, "b", nil)), store.ErrUnauthenticated, store.ErrNotApplied, errDown)
		token.Store(f.token("old", "writer"))
		a := f.application(client, time.Hour)
		token.Store(f.token("new", "writer"))
		access := pb.NewAccessClient(client.Conn())
		f.eventually(func() bool {
			return strings.HasSuffix(must(access.WhoAmI(f.ctx, &pb.WhoAmIRequest{})).Principal, "new")
		})
		must(pb.NewAccessClient(f.admin.Conn()).RevokeToken(f.ctx, &pb.RevokeTokenRequest{Name: f.namespace + "old"}))
		a.expectWorking("1")
	})
}

func TestOneFailureOfTheTokenFuncFailsNoCall(t *testing.T) {
	parallel(t, func(f *fixture) {
		tokens := []string{f.token("old", "writer"), "", f.token("new", "writer")}
		var calls atomic.Int32
		client := f.client(store.WithTokenFunc(func(context.Context) (string, time.Time, error) {
			if token := tokens[min(calls.Add(1)-1, 2)]; token != "" {
				return token, time.Now().Add(time.Hour), nil
			}
			return "", time.Time{}, errors.New("the provider is down")
		}))
		f.ok(errOf(client.Put(f.ctx, "a", nil)))
		must(pb.NewAccessClient(f.admin.Conn()).RevokeToken(f.ctx, &pb.RevokeTokenRequest{Name: f.namespace + "old"}))
		f.ok(errOf(client.Put(f.ctx, "b", nil)))
	})
}

func TestDialOptions(t *testing.T) {
	parallel(t, func(f *fixture) {
		var intercepted atomic.Int32
		count := func(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, next grpc.UnaryInvoker, options ...grpc.CallOption) error {
			intercepted.Add(1)
			return next(ctx, method, request, reply, conn, options...)
		}
		dial := func(context.Context, string) (net.Conn, error) { return net.Dial("tcp", os.Getenv("STORE_ENDPOINTS")) }
		client := f.client(store.WithEndpoints(f.refusingAddress()), store.WithDialOptions(grpc.WithChainUnaryInterceptor(count), grpc.WithContextDialer(dial)))
		_, _, err := client.Get(f.ctx, "a")
		f.ok(err)
		f.equal(intercepted.Load(), 1)
		f.is(errOf(store.New(store.WithDialOptions(grpc.WithTransportCredentials(insecure.NewCredentials())))), store.ErrInvalidArgument)
	})
}
