// Command shop is a web service that registers itself, follows its configuration and calls the service "prices".
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"store.dev/store"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	client, err := store.New() // Reads the STORE_* variables.
	if err != nil {
		return err
	}
	defer client.Close()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	self := store.Instance{Service: "shop", Address: "127.0.0.1", Port: listener.Addr().(*net.TCPAddr).Port}

	var greeting atomic.Value
	greeting.Store("Welcome")
	_, err = client.SubscribeConfig(ctx, "shop", "greeting", store.ConfigOptions{}, func(_ context.Context, config store.Config) error {
		if config.Content() == "" {
			return errors.New("the greeting is empty") // Rejects the version.
		}
		greeting.Store(config.Content())
		return nil
	})
	if err != nil {
		return err
	}
	prices, err := client.SubscribeService(ctx, "prices")
	if err != nil {
		return err
	}
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if price, err := fetchPrice(r.Context(), prices); err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
		} else {
			fmt.Fprintf(w, "%s! Tea costs %s.\n", greeting.Load(), price)
		}
	})}
	go server.Serve(listener)
	defer server.Shutdown(context.Background())

	registration, err := client.Register(ctx, self, 10*time.Second) // Register only when you can serve.
	if err != nil {
		return err
	}
	<-ctx.Done() // SIGTERM
	return registration.Drain(context.Background(), time.Second)
}

func fetchPrice(ctx context.Context, prices *store.Service) ([]byte, error) {
	var response *http.Response
	err := prices.Call(ctx, func(instance store.Instance) (err error) { // Moves on if the instance is dead.
		response, err = (&http.Client{Timeout: 5 * time.Second}).Get("http://" + instance.HostPort() + "/tea")
		return err
	})
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, errors.New("prices: " + response.Status)
	}
	return io.ReadAll(response.Body)
}
