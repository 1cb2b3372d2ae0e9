package console

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

// permission mirrors the access rule of an API route. The API enforces the rule; the console uses
// it to disable controls and to explain why.
type permission struct {
	level      string
	serverWide bool
}

var (
	readOnly     = permission{level: "read-only"}
	writeOnly    = permission{level: "write-only"}
	readWrite    = permission{level: "read-write"}
	admin        = permission{level: "admin"}
	serverReader = permission{level: "read-only", serverWide: true}
	serverAdmin  = permission{level: "admin", serverWide: true}
)

// identify verifies the visitor's token and sets r.user.
func (r *request) identify() (err error) {
	if r.user, err = get[wire.Identity](r, "whoami", nil); err == nil && r.lacks(readOnly) != "" {
		return wire.NewError(http.StatusForbidden, "", "The console needs the read-only, read-write or admin role.")
	}
	return err
}

// applicationUser returns the visitor's name in the application that has forwarded the request, or "". Such an
// application serves only the console, and not the API.
func (r *request) applicationUser() string {
	if !r.console.UserHeader {
		return ""
	}
	name, _ := url.PathUnescape(r.Header.Get("Regent-Console-User")) // a damaged name is none
	return name
}

// lacks returns why the visitor does not have a permission, or "".
func (r *request) lacks(p permission) string {
	switch {
	case p.serverWide && !r.user.ServerWide:
		return "This covers all tenants, so it needs a key of the default tenant."
	case slices.Contains(r.user.AccessLevels, p.level):
		return ""
	case p == writeOnly: // that role alone cannot use the console
		return r.lacks(readWrite)
	}
	return "This needs the " + p.level + " role."
}

// restricted returns the panel, or an explanation in its place if the visitor lacks the permission.
func (r *request) restricted(needs permission, p panel) panel {
	if reason := r.lacks(needs); reason != "" {
		return panel{id: p.id, title: p.title, load: fixed(ui.Paragraph(reason))}
	}
	return p
}

// frame returns the navigation and the description of the visitor.
func (r *request) frame(section string) ui.Frame {
	frame := ui.Frame{Sections: sections(), User: "No login required", Role: strings.Join(r.user.Roles, ", "), Version: r.console.Version}
	for _, group := range frame.Sections {
		for i := range group.Links {
			group.Links[i].Current = group.Links[i].Label == section
		}
	}
	if r.user.AuthRequired {
		frame.User = cmp.Or(orZero(r.user.Subject), "Logged in")
		frame.CanLogOut = r.token == cookieValue(r.Request, tokenCookie)
	}
	if name := r.applicationUser(); name != "" {
		frame.User, frame.WithoutAPI = name, true
	}
	if r.console.ReadOnly {
		frame.Role = "read-only console"
	}
	if r.user.Tenant != ident.DefaultTenant.String() {
		frame.Tenant = r.user.Tenant
	}
	return frame
}
