// Command payouts is the Go service of the production example. Each request calls a bank with a password.
// Usage: payouts PORT
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"store.dev/store"
)

type settings struct {
	URL, Password string
	Limit, Batch  int
}

var bank atomic.Pointer[settings]

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: payouts PORT")
	}
	log.Fatal(run(os.Args[1]))
}

func run(port string) error {
	client, err := store.New() // Reads the STORE_* variables.
	if err != nil {
		return err
	}
	defer client.Close()
	options := store.ConfigOptions{Resolve: true}
	if _, err := client.SubscribeConfig(context.Background(), "pay", "payouts.yaml", options, apply); err != nil {
		return err
	}
	if bank.Load() == nil {
		return errors.New("pay/payouts.yaml is missing or invalid")
	}
	listener, err := net.Listen("tcp", "127.0.0.1:"+port)
	if err != nil {
		return err
	}
	self := store.Instance{Service: "payouts", Address: "127.0.0.1", Port: listener.Addr().(*net.TCPAddr).Port}
	if _, err := client.Register(context.Background(), self, 15*time.Second); err != nil {
		return err
	}
	go settle()
	return http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := pay(r.Context()); err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		fmt.Fprintln(w, "paid out, limit", bank.Load().Limit)
	}))
}

// settle stands for background work. It has the bug that the example needs: a batch size of 0 crashes the process.
func settle() {
	for range time.Tick(time.Second) {
		current := bank.Load()
		log.Println("settling", current.Limit/current.Batch, "batches")
	}
}

func apply(_ context.Context, config store.Config) error {
	var next settings
	if err := config.Decode(&next); err != nil {
		return err // Rejects the version.
	}
	log.Println("received batch", next.Batch)
	bank.Store(&next)
	return nil
}

func pay(ctx context.Context) error {
	current := bank.Load()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, current.URL, nil)
	if err != nil {
		return err
	}
	request.Header.Set("X-Password", current.Password)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New("bank: " + response.Status)
	}
	return nil
}
