package store

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	pb "store.dev/store/storev1"
)

const (
	maxRequestBytes  = 1536 << 10
	maxResponseBytes = 32 << 20
	windowBytes      = 1 << 20 // A fixed flow control window bounds the memory of a watch that is not read.
)

// link is one use of an endpoint, with one version of the credentials. A link that fails is retired, never repaired: a
// grpc.ClientConn stays with a member that hangs, and keeps reconnecting in the background to one that is down.
type link struct {
	pool     *linkPool
	endpoint *endpoint
	tls      *tlsVersion  // Nil for plaintext.
	token    *loadedToken // The token of the link's oldest streams.

	// A member limits the streams of a connection. Watches, observers and lock waits take one each, so they have a
	// connection of their own, where they cannot starve calls, heartbeats and subscriptions. Each connects on first use.
	calls, waits *connection

	waitsChecked atomic.Pointer[time.Time]
	ip           atomic.Pointer[string]
	presented    atomic.Pointer[clientCertificate] // Nil until a handshake has asked for one.
	handshakeMu  sync.Mutex

	// Guarded by pool.mu.
	users          int  // A retired link is closed after its last user, so calls in flight finish.
	suspect        bool // The link has failed since its last success, but its member responds.
	lastSuccess    time.Time
	timingOutSince time.Time       // The start of the first attempt that has timed out since the last success.
	awaitedSince   time.Time       // Not zero while the client waits for this link after an outage.
	staying        context.Context // Ends when the link's streams must move. Its cause says why.
	move           context.CancelCauseFunc

	subscriptionsMu sync.Mutex
	subscriptions   *subscriptionStream
}

// newLink creates a link without connecting.
func (p *linkPool) newLink(e *endpoint) *link {
	l := &link{pool: p, endpoint: e, tls: p.tls.current(), token: p.token.current()}
	options := []grpc.DialOption{
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxResponseBytes), grpc.MaxCallSendMsgSize(maxRequestBytes)),
		grpc.WithInitialWindowSize(windowBytes),
		grpc.WithInitialConnWindowSize(4 * windowBytes),
		grpc.WithIdleTimeout(2 * time.Minute),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 10 * time.Second, PermitWithoutStream: true}),
	}
	if !e.proxied() {
		options = append(options, grpc.WithContextDialer(l.dial))
	}
	options = append(append(options, p.dialOptions...),
		grpc.WithTransportCredentials(l.transport()),
		grpc.WithPerRPCCredentials(l),
		grpc.WithDisableRetry(), // Only this package knows which retries are safe.
	)
	// With passthrough, the dialer looks the name up for every connection. gRPC's DNS resolver does so only every 30 s.
	target := (&url.URL{Scheme: "passthrough", Path: "/" + e.address}).String()
	create := func() (*grpc.ClientConn, error) { return grpc.NewClient(target, options...) }
	l.calls, l.waits = &connection{link: l, create: create}, &connection{link: l, create: create}
	l.staying, l.move = context.WithCancelCause(context.Background())
	return l
}

func (l *link) dial(ctx context.Context, _ string) (net.Conn, error) {
	result := l.endpoint.dial(ctx)
	l.ip.Store(&result.ip)
	return result.conn, result.err
}

func (l *link) transport() credentials.TransportCredentials {
	if l.tls == nil {
		return plaintext{insecure.NewCredentials()}
	}
	config := l.tls.config.Clone()
	config.GetClientCertificate = l.certificate
	return credentials.NewTLS(config)
}

// certificate chooses the client certificate once, so that all connections of the link have the same identity.
func (l *link) certificate(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
	l.handshakeMu.Lock()
	defer l.handshakeMu.Unlock()
	if l.presented.Load() == nil {
		chosen, err := l.tls.choose(request)
		if err != nil {
			return nil, fmt.Errorf("no client certificate: %w", err)
		}
		l.presented.Store(chosen)
	}
	return l.presented.Load().pair, nil
}

// credential is what one request authenticates with.
type credential struct {
	token *loadedToken
	// pinned is shared by the attempts of a write, and holds the identity in the certificate with which one was sent.
	pinned        *atomic.Pointer[string]
	otherIdentity atomic.Bool // The request was not sent, because the link's certificate has another identity.
}

type credentialKey struct{}

func (c *credential) in(ctx context.Context) context.Context {
	return context.WithValue(ctx, credentialKey{}, c)
}

// GetRequestMetadata runs after the handshake, and before the request is sent.
func (l *link) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	c, ok := ctx.Value(credentialKey{}).(*credential)
	if !ok {
		return l.pool.token.current().headers, nil
	}
	if presented := l.presented.Load(); c.pinned != nil && c.token.value == "" && presented != nil {
		if !c.pinned.CompareAndSwap(nil, &presented.identity) && *c.pinned.Load() != presented.identity {
			c.otherIdentity.Store(true)
			return nil, status.Error(codes.Unauthenticated, "the client certificate now names another identity")
		}
	}
	return c.token.headers, nil
}

func (l *link) RequireTransportSecurity() bool { return false }

// whoAmI is a cheap call that checks a connection and a token. The token remembers its principal.
func (l *link) whoAmI(ctx context.Context, conn *connection, token *loadedToken, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout((&credential{token: token}).in(ctx), timeout)
	defer cancel()
	reply, err := pb.NewAccessClient(conn).WhoAmI(ctx, &pb.WhoAmIRequest{})
	if err == nil {
		token.principal.Store(&reply.Principal)
	}
	return err
}

// checkWaits fails if the connection for waits does not work. It makes no call if one has succeeded within a second.
func (l *link) checkWaits(ctx context.Context, token *loadedToken) error {
	if checked := l.waitsChecked.Load(); checked != nil && time.Since(*checked) < time.Second {
		return nil
	}
	now := time.Now()
	err := l.whoAmI(ctx, l.waits, token, day)
	if err == nil {
		l.waitsChecked.Store(&now)
	}
	return err
}

// explain names the credential that a failure is about.
func (l *link) explain(err *Error, token *loadedToken) *Error {
	explained, presented := *err, l.presented.Load()
	switch {
	case err.Code == ErrUnauthenticated && token.value != "":
		explained.Message += "; the client sent " + l.pool.token.name
	case (err.Code == ErrUnauthenticated || err.Code == ErrUnreachable) && presented.expired():
		explained.Message += fmt.Sprintf("; %s expired at %s", l.pool.tls.name, presented.expires.Format(time.RFC3339))
	case err.Code == ErrUnauthenticated && presented != nil && presented.identity != "":
		explained.Message += "; the client sent " + l.pool.tls.name
	default:
		return err
	}
	return &explained
}

func (l *link) close() {
	l.calls.close()
	l.waits.close()
}

// connection is a gRPC connection of a link. It tells the pool whether it could connect.
type connection struct {
	link   *link
	create func() (*grpc.ClientConn, error)

	once sync.Once // Sets grpc or err, on first use or on close.
	grpc *grpc.ClientConn
	err  error
}

func (c *connection) prepare() error {
	c.once.Do(func() {
		var err error
		if c.grpc, err = c.create(); err != nil {
			c.err = errorf(ErrInvalidArgument, "endpoint %s: %v", c.link.endpoint.address, err)
		}
	})
	return c.err
}

func (c *connection) close() {
	if c.once.Do(func() { c.err = closedError("client") }); c.err == nil {
		c.grpc.Close()
	}
}

// Invoke returns an [Error], because only here is it known whether the request was sent.
func (c *connection) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	if err := c.prepare(); err != nil {
		return err
	}
	var remote peer.Peer // gRPC sets it only if the request was given to a connection.
	err := c.grpc.Invoke(ctx, method, request, reply, append(slices.Clip(options), grpc.Peer(&remote))...)
	if err == nil {
		return nil
	}
	c.link.pool.reached(c.link, remote.Addr != nil || !c.couldNotConnect(err))
	return translate(err, remote.Addr != nil)
}

func (c *connection) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	if err := c.prepare(); err != nil {
		return nil, err
	}
	stream, err := c.grpc.NewStream(ctx, desc, method, options...)
	c.link.pool.reached(c.link, !c.couldNotConnect(err))
	return stream, err
}

// couldNotConnect examines a call that was not sent. gRPC may fail the call before it reports TransientFailure.
func (c *connection) couldNotConnect(err error) bool {
	return status.Code(err) == codes.Unavailable && c.grpc.GetState() != connectivity.Ready
}
