// Command payouts is the Go service of the production example. Each request calls a bank with a password.
// Usage: payouts PORT
package main

import (
	"context"
	"errors"
	"log"
	"net/http"
	"os"
	"sync/atomic"

	"store.dev/store"
)

type settings struct{ URL, Password string }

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
	options := store.ConfigOptions{InstanceID: "payouts-1", Resolve: true}
	if _, err := client.SubscribeConfig(context.Background(), "backoffice", "bank.yaml", options, apply); err != nil {
		return err
	}
	if bank.Load() == nil {
		return errors.New("backoffice/bank.yaml is missing or invalid")
	}
	return http.ListenAndServe("127.0.0.1:"+port, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := pay(r.Context()); err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
		}
	}))
}

func apply(_ context.Context, config store.Config) error {
	var next settings
	if err := config.Decode(&next); err != nil {
		return err // Rejects the version.
	}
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
