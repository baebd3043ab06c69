package store

import (
	"cmp"
	"crypto/tls"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
)

const (
	defaultEndpoints = "127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420"
	maxEndpoints     = 100
	day              = 24 * time.Hour
)

// Option is a setting of [New]. An empty string turns a credential or a TLS setting off, whatever the variable says. Empty
// endpoints and an empty namespace are errors, and so is a variable that is set but empty.
type Option func(*settings)

// WithServiceCache keeps the last list and traffic policy of each service in a directory, so that [Client.SubscribeService] and
// [Client.Resolver] can start during an outage.
func WithServiceCache(directory string) Option {
	return func(s *settings) { s.serviceCache = directory }
}

// WithEndpoints sets the members to contact, each as HOST or HOST:PORT. It overrides STORE_ENDPOINTS.
func WithEndpoints(endpoints ...string) Option {
	return override("STORE_ENDPOINTS", strings.Join(endpoints, ","))
}

// WithTimeout sets the timeout of a call, over all its attempts. It overrides STORE_TIMEOUT.
func WithTimeout(timeout time.Duration) Option { return override("STORE_TIMEOUT", timeout.String()) }

// WithNamespace overrides STORE_NAMESPACE.
func WithNamespace(name string) Option { return override("STORE_NAMESPACE", name) }

// WithCA turns on TLS with the CAs in a PEM file, or with the system's for "system". It overrides STORE_CA.
func WithCA(file string) Option { return override("STORE_CA", file) }

// WithServerName turns on TLS, and sets the name to expect in certificates. It overrides STORE_SERVER_NAME.
func WithServerName(name string) Option { return override("STORE_SERVER_NAME", name) }

// WithCertificate turns on TLS with a client certificate in PEM files. It overrides STORE_CERT and STORE_KEY.
func WithCertificate(certFile, keyFile string) Option {
	return func(s *settings) { s.overrides["STORE_CERT"], s.overrides["STORE_KEY"] = certFile, keyFile }
}

// WithToken sets the token, or with "@FILE" a file that is read again when it changes. It overrides STORE_TOKEN.
func WithToken(token string) Option { return override("STORE_TOKEN", token) }

// WithTokenFunc gets the token from a function, for example from an identity provider. It overrides [WithToken] and
// STORE_TOKEN.
func WithTokenFunc(token TokenFunc) Option { return func(s *settings) { s.tokenFunc = token } }

// WithTLSConfig turns on TLS with a copy of config. It overrides the other options and variables for TLS. To renew the
// client certificate, set GetClientCertificate: the client calls it for a new connection, and opens one whenever half
// of the certificate's remaining time has passed.
func WithTLSConfig(config *tls.Config) Option {
	return func(s *settings) { s.tlsConfig = config.Clone() }
}

// WithInsecurePlaintext lets the token cross the network without TLS, where others can read it. By default, the client
// sends it without TLS only to localhost and loopback addresses. It overrides STORE_INSECURE_PLAINTEXT.
func WithInsecurePlaintext() Option { return override("STORE_INSECURE_PLAINTEXT", "true") }

// WithDialOptions adds options to each gRPC connection, such as interceptors, a stats handler or a dialer. Set
// credentials only with the other options: the client must know them to renew connections and to repeat writes safely.
func WithDialOptions(options ...grpc.DialOption) Option {
	return func(s *settings) { s.dialOptions = append(s.dialOptions, options...) }
}

// WithLogger sets the logger for failures in the background. The default is slog.Default().
func WithLogger(log *slog.Logger) Option { return func(s *settings) { s.log = log } }

func override(variable, value string) Option {
	return func(s *settings) { s.overrides[variable] = value }
}

type settings struct {
	serviceCache string
	caller       callerSettings
	overrides    map[string]string
	log          *slog.Logger
	endpoints    []string
	timeout      time.Duration
	namespace    string
	tlsConfig    *tls.Config
	tokenFunc    TokenFunc
	dialOptions  []grpc.DialOption
	lookup       lookupFunc
	tls          *tlsSource
	token        *tokenSource
}

func (s *settings) get(variable string) string {
	value, ok := s.overrides[variable]
	if !ok {
		value = os.Getenv(variable)
	}
	return strings.TrimSpace(value)
}

var (
	namespacePattern = regexp.MustCompile(`^[a-z0-9][a-z0-9-]*$`)
	hostPattern      = regexp.MustCompile(`^[\w.-]+$`)
	isoDuration      = regexp.MustCompile(`^p(\d+d)?(?:t([\d.hms]+))?$`)
	durationPart     = regexp.MustCompile(`^(\d*\.?\d+)\s*([a-z]+)\s*`)
	durationUnits    = map[string]time.Duration{
		"ms": time.Millisecond, "msec": time.Millisecond, "milli": time.Millisecond, "millisecond": time.Millisecond,
		"s": time.Second, "sec": time.Second, "second": time.Second,
		"m": time.Minute, "min": time.Minute, "minute": time.Minute,
		"h": time.Hour, "hr": time.Hour, "hour": time.Hour, "d": day, "day": day, "w": 7 * day, "week": 7 * day,
	}
)

func loadSettings(options []Option) (s *settings, err error) {
	s = &settings{overrides: map[string]string{}, lookup: net.DefaultResolver.LookupHost}
	for _, option := range options {
		option(s)
	}
	s.log = cmp.Or(s.log, slog.Default())
	if err := s.refuseEmptyVariables(); err != nil {
		return nil, err
	}
	if s.namespace = s.get("STORE_NAMESPACE"); !s.overridden("STORE_NAMESPACE") {
		s.namespace = cmp.Or(s.namespace, "default")
	}
	if len(s.namespace) > 63 || !namespacePattern.MatchString(s.namespace) {
		return nil, invalid("STORE_NAMESPACE", s.namespace, "1 to 63 characters of a-z, 0-9 and '-'")
	}
	if _, set := os.LookupEnv("STORE_ENDPOINTS"); !set && !s.overridden("STORE_ENDPOINTS") { // An empty list is a mistake.
		s.overrides["STORE_ENDPOINTS"] = defaultEndpoints
	}
	if s.endpoints, err = parseEndpoints(s.get("STORE_ENDPOINTS")); err != nil {
		return nil, err
	}
	if s.timeout, err = parseTimeout(cmp.Or(s.get("STORE_TIMEOUT"), "5s")); err != nil {
		return nil, err
	}
	if err := checkDialOptions(s.dialOptions); err != nil {
		return nil, err
	}
	if s.tls, err = newTLSSource(s); err != nil {
		return nil, err
	}
	if s.token, err = newTokenSource(s); err != nil {
		return nil, err
	}
	return s, s.refusePlaintext()
}

func (s *settings) overridden(variable string) bool {
	_, ok := s.overrides[variable]
	return ok
}

// refuseEmptyVariables keeps NAME=$UNSET from selecting another namespace or identity, or from turning TLS off.
func (s *settings) refuseEmptyVariables() error {
	used := []string{"STORE_NAMESPACE"}
	if s.tlsConfig == nil {
		used = append(used, "STORE_CA", "STORE_CERT", "STORE_SERVER_NAME")
	}
	if s.tokenFunc == nil {
		used = append(used, "STORE_TOKEN")
	}
	for _, variable := range used {
		if _, set := os.LookupEnv(variable); set && !s.overridden(variable) && s.get(variable) == "" {
			return errorf(ErrInvalidArgument, "%s is set but empty; give it a value, or unset it", variable)
		}
	}
	return nil
}

// refusePlaintext keeps the token off the network. A member that requires TLS can refuse a connection only after the
// first request has been sent.
func (s *settings) refusePlaintext() error {
	switch value := strings.ToLower(s.get("STORE_INSECURE_PLAINTEXT")); value {
	case "true", "1":
		return nil
	case "false", "0", "":
	default:
		return invalid("STORE_INSECURE_PLAINTEXT", value, "true or false")
	}
	remote := slices.IndexFunc(s.endpoints, func(endpoint string) bool { return !isLoopback(endpoint) })
	if remote < 0 || s.tls.current() != nil {
		return nil
	}
	harm := "without TLS, others could read the token"
	if s.overridden("STORE_CA") {
		harm = "WithCA is empty, which turns TLS off"
	} else if s.tokenFunc == nil && s.get("STORE_TOKEN") == "" {
		return nil
	}
	return errorf(ErrInvalidArgument, "%s: %s; set STORE_CA, or accept that risk with WithInsecurePlaintext (STORE_INSECURE_PLAINTEXT=true)",
		s.endpoints[remote], harm)
}

// isLoopback resolves no name, because its addresses can change.
func isLoopback(endpoint string) bool {
	address, err := netip.ParseAddrPort(endpoint)
	return strings.HasPrefix(endpoint, "localhost:") || err == nil && address.Addr().IsLoopback()
}

// checkDialOptions refuses transport credentials, which the client's own would silently replace. gRPC accepts options
// only if they have some.
func checkDialOptions(options []grpc.DialOption) error {
	if len(options) == 0 {
		return nil
	}
	conn, err := grpc.NewClient("passthrough:///unused", options...)
	if err != nil {
		return nil
	}
	conn.Close()
	return errorf(ErrInvalidArgument, "WithDialOptions has transport credentials; use WithTLSConfig instead")
}

func invalid(name, value, expected string) error {
	return errorf(ErrInvalidArgument, "%s: %.200q (expected: %s)", name, value, expected)
}

// parseEndpoints returns the distinct addresses of a list, as HOST:PORT.
func parseEndpoints(text string) ([]string, error) {
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(",; \t\r\n", r) })
	if len(words) == 0 || len(words) > maxEndpoints {
		return nil, invalid("STORE_ENDPOINTS", text, "1 to 100 addresses, separated by commas")
	}
	var endpoints []string
	for _, word := range words {
		// Environment files for containers keep the quotes that a shell would remove.
		word = strings.TrimSuffix(strings.ToLower(strings.Trim(word, `"'`)), "/")
		word = strings.TrimPrefix(strings.TrimPrefix(word, "http://"), "grpc://")
		host, port, err := net.SplitHostPort(word)
		if err != nil {
			host, port = strings.TrimSuffix(strings.TrimPrefix(word, "["), "]"), "7400"
		}
		ip, _ := netip.ParseAddr(host)
		validHost := hostPattern.MatchString(host) || ip.IsValid() && (ip.Zone() == "" || hostPattern.MatchString(ip.Zone()))
		validHost = validHost && ip.Is6() == strings.HasPrefix(word, "[")
		if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 || !validHost || len(host) > 253 {
			return nil, invalid("STORE_ENDPOINTS", word, "HOST, HOST:PORT or [IPv6]:PORT, with a port from 1 to 65535")
		}
		if address := net.JoinHostPort(host, port); !slices.Contains(endpoints, address) {
			endpoints = append(endpoints, address)
		}
	}
	return endpoints, nil
}

// parseTimeout parses a duration of the command line: 5, 500ms, 1m30s, 2 minutes or PT5S.
func parseTimeout(text string) (time.Duration, error) {
	malformed := invalid("STORE_TIMEOUT", text, "a duration from 1ms to 24h, such as 250ms or 5s")
	rest := strings.ToLower(text)
	if iso := isoDuration.FindStringSubmatch(rest); iso != nil {
		rest = iso[1] + iso[2]
	} else if strings.Trim(rest, "0123456789.") == "" {
		rest += "s"
	}
	var total float64
	for previous := 365 * day; rest != ""; {
		part := durationPart.FindStringSubmatch(rest)
		if part == nil {
			return 0, malformed
		}
		name := part[2]
		if len(name) > 2 {
			name = strings.TrimSuffix(name, "s")
		}
		number, err := strconv.ParseFloat(part[1], 64)
		unit := durationUnits[name]
		if err != nil || unit == 0 || unit >= previous {
			return 0, malformed
		}
		total += number * float64(unit)
		previous, rest = unit, rest[len(part[0]):]
	}
	if total < float64(time.Millisecond) || total > float64(day) {
		return 0, malformed
	}
	return time.Duration(total).Round(time.Millisecond), nil
}
