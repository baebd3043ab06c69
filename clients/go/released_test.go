package store_test

import (
	"context"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"store.dev/store"
)

var record = flag.String("record", "", "the commit to record as released; clients/record-release sets it")

func TestReleasedNamesKeepTheirSignatures(t *testing.T) {
	const list = "testdata/released/api.txt"
	released := strings.FieldsFunc(string(must(os.ReadFile(list))), func(r rune) bool { return r == '\n' })
	var now []string
	for _, path := range slices.Concat(must(filepath.Glob("*.go")), must(filepath.Glob("storev1/*.go"))) {
		if !strings.HasSuffix(path, "_test.go") {
			now = append(now, describeFile(must(parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)))...)
		}
	}
	missing := slices.DeleteFunc(released, func(line string) bool { return slices.Contains(now, line) })
	release := strings.TrimSpace(string(must(os.ReadFile("../released-version"))))
	for _, line := range unlisted(missing, string(must(os.ReadFile("../../CHANGELOG.md"))), release) {
		t.Error("removed or changed, without an upgrade step in the changelog:", line)
	}
	if *record != "" && !t.Failed() {
		slices.Sort(now)
		must(0, os.WriteFile(list, []byte(strings.Join(now, "\n")+"\n"), 0o644))
	}
}

// unlisted returns the lines whose name is in no table of breaking changes above the release, or has no upgrade step.
func unlisted(lines []string, changelog, release string) []string {
	newer, _, found := strings.Cut(changelog, "\n## "+release+",")
	changes, inTable := "", false
	for line := range strings.Lines(newer) {
		if strings.HasPrefix(line, "#") {
			inTable = line == "### Breaking changes\n"
		} else if cells := strings.Split(line, "|"); found && inTable && len(cells) > 2 && strings.TrimSpace(cells[2]) != "" {
			changes += cells[1]
		}
	}
	declaration := regexp.MustCompile(`^(\w+): \w+ (?:\(\*?(\w+)\) )?([\w.]+).*`)
	return slices.DeleteFunc(lines, func(line string) bool {
		name := strings.ReplaceAll(declaration.ReplaceAllString(line, "$1.$2.$3"), "..", ".")
		return strings.Contains(changes, "`"+name+"`")
	})
}

func TestReleasedNameChangesOnlyWithUpgradeStepSinceTheRelease(t *testing.T) {
	changelog := strings.ReplaceAll(`## Unreleased
### Breaking changes
| change | upgrade step |
|---|---|
| 'store.Client.Get' and 'store.Entry.Key' are gone | Use 'store.Client.Scan'. |
| 'store.Client.Put' is gone | |
### Added
| 'store.Client.Txn' | is new |
## 1.1.0, 2027-02-01
### Breaking changes
| 'store.New' is gone | Use Open. |
## 1.0.0, 2027-01-01
### Breaking changes
| 'store.Client.Delete' is gone | Keep the key. |
`, "'", "`")
	permitted := []string{"store: func (*Client) Get(string) error", "store: field Entry.Key string", "store: func New() *Client"}
	refused := []string{"store: type Entry struct", "storev1: func New()"}
	for _, method := range []string{"GetAll", "Scan", "Put", "Txn", "Delete"} {
		refused = append(refused, "store: func (*Client) "+method+"()")
	}
	if got := unlisted(slices.Concat(permitted, refused), changelog, "1.0.0"); !slices.Equal(got, refused) {
		t.Errorf("got %q, want %q", got, refused)
	}
}

func TestReleasedCachesStartAnOfflineClient(t *testing.T) {
	f := &fixture{T: t, ctx: t.Context(), namespace: "shop"}
	if *record != "" {
		subscribeWithCache(f, "testdata/released/"+*record)
	}
	for _, commit := range must(os.ReadDir("testdata/released")) {
		if commit.IsDir() {
			subscribeWithCache(f, "testdata/released/"+commit.Name(), store.WithEndpoints(f.refusingAddress()), store.WithTimeout(10*time.Second))
		}
	}
}

func subscribeWithCache(f *fixture, cache string, options ...store.Option) {
	client := f.client(append(options, store.WithServiceCache(cache))...)
	defer client.Close()
	subscribe := func(name string, into *store.Config) <-chan error {
		return async(func() error {
			apply := func(_ context.Context, config store.Config) error { *into = config; return nil }
			return errOf(client.SubscribeConfig(f.ctx, "pay", name, store.ConfigOptions{CacheDir: cache, CacheSecrets: true}, apply))
		})
	}
	// Each subscription first waits for the cluster, so they start together.
	var limits, password store.Config
	first, second := subscribe("limits.yaml", &limits), subscribe("password", &password)
	service, err := client.SubscribeService(f.ctx, "web")
	f.ok(err)
	f.ok(<-first)
	f.ok(<-second)

	var decoded struct{ Max int }
	f.ok(limits.Decode(&decoded))
	f.equal([]any{limits.Version, limits.Content(), decoded.Max, limits.Secret}, "[1 max: 1 1 false]")
	f.equal([]any{password.Content(), password.Secret}, "[hunter2 true]")
	web := must(service.Pick())
	f.equal([]any{web.Node, web.ID, web.HostPort(), web.NamedPorts["admin"]}, "[host-1 a 127.0.0.1:8080 8081]")
	f.equal([]any{web.Weight, web.Version, web.Zone, web.Region, web.Tags, web.Metadata}, "[70 1.2 z1 r1 [blue] map[k:v]]")
	f.eventually(func() bool { return len(must(filepath.Glob(cache+"/*.service"))) == 1 })
}

// describeFile returns one line for each exported name. Of generated code it lists only the types and functions, because the
// rest follows from the protos, which the server's ReleasedProtosTest compares.
func describeFile(file *ast.File) (lines []string) {
	generated := ast.IsGenerated(file)
	add := func(format string, values ...any) {
		lines = append(lines, strings.TrimSpace(file.Name.Name+": "+fmt.Sprintf(format, values...)))
	}
	ast.FileExports(file)
	ast.Inspect(file, dropParameterNames)
	var keyword token.Token
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.GenDecl:
			keyword = node.Tok
		case *ast.FuncDecl:
			signature := strings.TrimPrefix(source(node.Type), "func")
			if node.Recv == nil {
				add("func %s%s", node.Name, signature)
			} else if receiver := source(node.Recv.List[0].Type); !generated && ast.IsExported(strings.TrimPrefix(receiver, "*")) {
				add("func (%s) %s%s", receiver, node.Name, signature)
			}
			return false
		case *ast.ValueSpec:
			for i := 0; i < len(node.Names) && !generated; i++ {
				add("%s %s %s", keyword, node.Names[i], source(node.Type))
				if keyword == token.CONST && i < len(node.Values) {
					add("const %s = %s", node.Names[i], source(node.Values[i]))
				}
			}
			return false
		case *ast.TypeSpec:
			if generated {
				add("type %s", node.Name)
			} else if structure, ok := node.Type.(*ast.StructType); ok {
				add("type %s struct", node.Name)
				for _, field := range structure.Fields.List {
					if field.Names == nil {
						add("type %s embeds %s", node.Name, source(field.Type))
					}
					for _, name := range field.Names {
						add("field %s.%s %s", node.Name, name, source(field.Type))
					}
				}
			} else { // An interface is one line, because a further method breaks its implementations.
				add("type %s %s", node.Name, source(node.Type))
			}
		}
		return true
	})
	return lines
}

// dropParameterNames turns func(a, b int) into func(int, int), because callers do not depend on the names.
func dropParameterNames(node ast.Node) bool {
	if function, ok := node.(*ast.FuncType); ok {
		for _, fields := range []*ast.FieldList{function.Params, function.Results} {
			if fields == nil {
				continue
			}
			var unnamed []*ast.Field
			for _, field := range fields.List {
				for range max(1, len(field.Names)) {
					unnamed = append(unnamed, &ast.Field{Type: field.Type})
				}
			}
			fields.List = unnamed
		}
	}
	return true
}

func source(expression ast.Expr) string {
	if expression == nil {
		return ""
	}
	return types.ExprString(expression)
}
