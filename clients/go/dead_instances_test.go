package store_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"syscall"
	"testing"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

// httpBackend counts its requests, and drops the connection of one for /reset.
func (f *fixture) httpBackend(requests *atomic.Int32) int {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1); r.URL.Path == "/reset" {
			panic(http.ErrAbortHandler)
		}
		if port := r.FormValue("redirect"); port != "" {
			http.Redirect(w, r, "http://127.0.0.1:"+port, http.StatusSeeOther)
		}
	}))
	f.Cleanup(server.Close)
	return server.Listener.Addr().(*net.TCPAddr).Port
}

// deadPort refuses connections. The socket keeps other tests from getting it.
func (f *fixture) deadPort() int {
	socket := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
	f.Cleanup(func() { syscall.Close(socket) })
	f.ok(syscall.Bind(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	return must(syscall.Getsockname(socket)).(*syscall.SockaddrInet4).Port
}

func post(tried *[]string, path string) func(store.Instance) error {
	return func(to store.Instance) error {
		*tried = append(*tried, to.ID)
		client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
		response, err := client.Post("http://"+to.HostPort()+path, "", nil)
		if err != nil {
			return err
		}
		return response.Body.Close()
	}
}

func (f *fixture) standby(port int) {
	standby := instance("standby", port, 1)
	standby.Service = "t"
	must(f.admin.Register(f.ctx, standby, testTimeout))
	for service, policy := range map[string]*pb.ServicePolicy{"t": {StandbyFor: []string{"s"}}, "s": {Failover: []string{"service:t"}}} {
		must(f.discovery().SetPolicy(f.ctx, &pb.SetPolicyRequest{Namespace: f.namespace, Service: service, Policy: policy}))
	}
}

func TestCallAvoidsDeadInstanceAndUsesReserve(t *testing.T) {
	parallel(t, func(f *fixture) {
		must(f.admin.Register(f.ctx, instance("dead", f.deadPort(), 1), testTimeout))
		f.standby(f.httpBackend(new(atomic.Int32)))
		service := must(f.client().SubscribeService(f.ctx, "s"))
		f.equal(len(service.Instances()), 1)
		var tried []string
		f.ok(service.Call(f.ctx, post(&tried, "/")))
		f.equal(must(service.Pick()).ID, "standby")
		f.equal(fmt.Sprint(tried), "[dead standby]")
	})
}

func TestCallTriesEachDeadInstanceOnce(t *testing.T) {
	parallel(t, func(f *fixture) {
		must(f.admin.Register(f.ctx, instance("a", f.deadPort(), 1), testTimeout))
		must(f.admin.Register(f.ctx, instance("b", f.deadPort(), 1), testTimeout))
		var tried []string
		f.equal(must(f.admin.SubscribeService(f.ctx, "s")).Call(f.ctx, post(&tried, "/")) != nil, true)
		f.equal(len(tried) == 2 && tried[0] != tried[1], true)
	})
}

func TestCallDoesNotRepeatRequestThatArrived(t *testing.T) {
	parallel(t, func(f *fixture) {
		var requests atomic.Int32
		port := f.httpBackend(&requests)
		must(f.admin.Register(f.ctx, instance("a", port, 1), testTimeout))
		must(f.admin.Register(f.ctx, instance("b", port, 1), testTimeout))
		service := must(f.admin.SubscribeService(f.ctx, "s"))
		for _, path := range []string{"/reset", fmt.Sprint("/?redirect=", f.deadPort())} {
			f.equal(service.Call(f.ctx, post(new([]string), path)) != nil, true)
			f.equal(requests.Swap(0), int32(1))
		}
	})
}

func TestResolverUsesReserveOnlyWhileNoInstanceConnects(t *testing.T) {
	parallel(t, func(f *fixture) {
		local, server := f.backend()
		standby, _ := f.backend()
		must(f.admin.Register(f.ctx, instance("a", local, 1), testTimeout))
		f.standby(standby)
		conn := f.dial("store:///s")
		f.awaitShare(100, func() bool { return must(f.call(conn, false)) == local })
		server.GracefulStop()
		f.awaitShare(100, func() bool { return must(f.call(conn, false)) == standby })
	})
}
