package store

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"
)

var (
	durationType        = reflect.TypeFor[time.Duration]()
	rawType             = reflect.TypeFor[json.RawMessage]()
	jsonUnmarshalerType = reflect.TypeFor[json.Unmarshaler]()
	textUnmarshalerType = reflect.TypeFor[encoding.TextUnmarshaler]()
)

// decoder extends encoding/json by the tags of YAML and TOML, and by durations. It leaves all else to that package.
type decoder struct {
	format   string // The tag of the entry's own format, which takes precedence: "yaml", "toml" or "".
	exact    bool
	extended map[reflect.Type]bool
}

func (d *decoder) unmarshal(raw []byte, v any) error {
	d.extended = map[reflect.Type]bool{}
	if target := reflect.ValueOf(v); target.Kind() == reflect.Pointer && !target.IsNil() {
		return d.decode(raw, target.Elem())
	}
	return json.Unmarshal(raw, v) // It has the error for such a target.
}

func (d *decoder) plain(raw []byte, v reflect.Value) error {
	decoder := json.NewDecoder(bytes.NewReader(raw))
	if d.exact {
		decoder.UseNumber()
	}
	return decoder.Decode(v.Addr().Interface())
}

func (d *decoder) needsExtension(t reflect.Type) bool {
	if _, known := d.extended[t]; !known {
		d.extended[t] = hasTagOrDuration(t, map[reflect.Type]bool{})
	}
	return d.extended[t]
}

func hasTagOrDuration(t reflect.Type, visited map[reflect.Type]bool) bool {
	if pointer := reflect.PointerTo(t); visited[t] || pointer.Implements(jsonUnmarshalerType) || pointer.Implements(textUnmarshalerType) {
		return false
	}
	visited[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return hasTagOrDuration(t.Elem(), visited)
	case reflect.Struct:
		return slices.ContainsFunc(reflect.VisibleFields(t), func(field reflect.StructField) bool {
			return field.Tag.Get("yaml")+field.Tag.Get("toml") != "" || hasTagOrDuration(field.Type, visited)
		})
	}
	return t == durationType
}

func (d *decoder) decode(raw []byte, v reflect.Value) error {
	raw = bytes.TrimSpace(raw)
	switch kind := v.Kind(); {
	case !d.needsExtension(v.Type()) || len(raw) == 0 || raw[0] == 'n':
	case kind == reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		return d.decode(raw, v.Elem())
	case kind == reflect.Struct && raw[0] == '{':
		return d.decodeStruct(raw, v)
	case kind == reflect.Map && raw[0] == '{':
		return d.decodeMap(raw, v)
	case (kind == reflect.Slice || kind == reflect.Array) && raw[0] == '[':
		return d.decodeList(raw, v)
	case v.Type() == durationType && raw[0] == '"':
		duration, err := time.ParseDuration(unquote(raw))
		if err == nil {
			v.SetInt(int64(duration))
		}
		return err
	}
	return d.plain(raw, v)
}

func unquote(raw []byte) (text string) {
	_ = json.Unmarshal(raw, &text) // Any other value gives "".
	return text
}

func within(key any, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%v: %w", key, err)
}

func (d *decoder) decodeList(raw []byte, v reflect.Value) error {
	var elements []json.RawMessage
	err := json.Unmarshal(raw, &elements)
	if v.SetZero(); v.Kind() == reflect.Slice {
		v.Set(reflect.MakeSlice(v.Type(), len(elements), len(elements)))
	}
	for i := range min(len(elements), v.Len()) {
		err = cmp.Or(err, within(i, d.decode(elements[i], v.Index(i))))
	}
	return err
}

func (d *decoder) decodeMap(raw []byte, v reflect.Value) error {
	members := reflect.New(reflect.MapOf(v.Type().Key(), rawType))
	err := json.Unmarshal(raw, members.Interface())
	if v.IsNil() {
		v.Set(reflect.MakeMap(v.Type()))
	}
	for member := members.Elem().MapRange(); member.Next(); {
		element := reflect.New(v.Type().Elem()).Elem()
		err = cmp.Or(err, within(member.Key(), d.decode(member.Value().Bytes(), element)))
		v.SetMapIndex(member.Key(), element)
	}
	return err
}

// structField is a field, and the keys that may hold its value.
type structField struct {
	reflect.StructField
	tagged []string // The names in its tags, by precedence.
	goName string   // The name by which encoding/json would find it without a tag, if any.
	inline bool
	quoted bool // It has the option "string".
	own    bool // encoding/json cannot decode it.
	key    *string
}

func (d *decoder) fieldsOf(t reflect.Type) (fields []*structField) {
	var nested [][]int // Embedded structs that have a key of their own.
	for _, field := range reflect.VisibleFields(t) {
		if slices.ContainsFunc(nested, func(index []int) bool { return slices.Equal(index, field.Index[:min(len(index), len(field.Index))]) }) {
			continue
		}
		f := d.describe(field)
		embedsStruct := field.Anonymous && (field.Type.Kind() == reflect.Struct || field.Type.Kind() == reflect.Pointer && field.Type.Elem().Kind() == reflect.Struct)
		switch {
		case embedsStruct && (len(f.tagged) > 0 || field.Tag.Get("json") == "-"):
			nested, f.goName = append(nested, field.Index), ""
			f.own = f.own && (field.IsExported() || field.Tag.Get("json") == "")
		case embedsStruct || !field.IsExported():
			continue
		}
		fields = append(fields, f)
	}
	return fields
}

func (d *decoder) describe(field reflect.StructField) *structField {
	f := &structField{StructField: field, own: d.needsExtension(field.Type)}
	name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
	f.quoted = slices.Contains(strings.Split(options, ","), "string")
	tags := []string{d.format, "yaml", "toml"}
	switch {
	case field.Tag.Get("json") == "-":
		tags = tags[:1]
	case name == "":
		f.goName = field.Name
	default:
		f.tagged = []string{name}
	}
	for _, tag := range tags {
		name, options, _ := strings.Cut(field.Tag.Get(tag), ",")
		if slices.Contains(strings.Split(options, ","), "inline") {
			f.inline, f.own = true, true
		} else if name != "" && name != "-" {
			f.tagged, f.own = append(f.tagged, name), true
		}
	}
	return f
}

// findKey prefers the same case, like encoding/json.
func findKey(keys []string, names ...string) *string {
	for _, equal := range []func(a, b string) bool{func(a, b string) bool { return a == b }, strings.EqualFold} {
		for _, name := range names {
			if i := slices.IndexFunc(keys, func(key string) bool { return name != "" && equal(key, name) }); i >= 0 {
				return &keys[i]
			}
		}
	}
	return nil
}

// assignKeys gives a key to a field that names it in a tag, and otherwise to the field with that name.
func assignKeys(fields []*structField, members map[string]json.RawMessage) {
	keys := slices.Sorted(maps.Keys(members))
	free := slices.Clone(keys)
	for _, f := range fields {
		if f.key = findKey(keys, f.tagged...); f.key != nil {
			free = slices.DeleteFunc(free, func(key string) bool { return key == *f.key })
		}
	}
	for _, f := range fields {
		f.key = cmp.Or(f.key, findKey(free, f.goName))
	}
}

func (d *decoder) decodeStruct(raw []byte, v reflect.Value) error {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(raw, &members); err != nil {
		return err
	}
	fields := d.fieldsOf(v.Type())
	assignKeys(fields, members)
	// without returns the object without the keys of some fields.
	without := func(drop func(*structField) bool) []byte {
		rest := map[string]json.RawMessage{}
		for key, value := range members {
			if !slices.ContainsFunc(fields, func(f *structField) bool { return f.key != nil && *f.key == key && drop(f) }) {
				rest[key] = value
			}
		}
		var encoded bytes.Buffer
		encoder := json.NewEncoder(&encoded)
		encoder.SetEscapeHTML(false)
		_ = encoder.Encode(rest) // The values have just been parsed.
		return encoded.Bytes()
	}
	shared := func(f *structField) bool {
		return slices.ContainsFunc(fields, func(other *structField) bool { return !other.own && other.key != nil && *other.key == *f.key })
	}
	err := d.plain(without(func(f *structField) bool { return !shared(f) }), v)
	for _, f := range fields {
		if f.own && f.key != nil {
			err = cmp.Or(err, within(*f.key, d.decodeField(members[*f.key], v, f)))
		} else if f.inline {
			err = cmp.Or(err, d.decodeField(without(func(*structField) bool { return true }), v, f))
		}
	}
	return err
}

func (d *decoder) decodeField(raw []byte, v reflect.Value, f *structField) error {
	for _, i := range f.Index {
		if v.Kind() == reflect.Pointer && v.IsNil() && v.CanSet() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		if v = reflect.Indirect(v); !v.IsValid() {
			break
		}
		v = v.Field(i)
	}
	if !v.CanSet() {
		return errors.New("cannot set an embedded struct that is not exported")
	}
	if inner := []byte(unquote(raw)); f.quoted && json.Valid(inner) {
		raw = inner
	}
	return d.decode(raw, v)
}
