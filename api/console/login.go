package console

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

const (
	tokenCookie = "regent_token"
	// maxTokenBytes keeps the cookie within the 4096 bytes that browsers store.
	maxTokenBytes = 4000
)

// localURL matches the relative URL of a console page, the only kind that a login redirects to.
var localURL = regexp.MustCompile(`^(\./|[a-z-]+)(\?\S*)?$`)

// tokenOf returns the bearer token that a proxy sent, or else the token from the login form.
func tokenOf(r *http.Request) string {
	if scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		return token
	}
	return cookieValue(r, tokenCookie)
}

// cookieName adds the port of the request, because browsers share cookies among the ports of a host.
func cookieName(r *http.Request, name string) string {
	if port := (&url.URL{Host: r.Host}).Port(); port != "" {
		return name + "_" + port
	}
	return name
}

func cookieValue(r *http.Request, name string) string {
	if cookie, err := r.Cookie(cookieName(r, name)); err == nil {
		return cookie.Value
	}
	return ""
}

// setCookie sets a session cookie, or deletes it if value is empty. Without a Path attribute the
// browser limits it to the directory of the request: /console, including a proxy's prefix.
func (r *request) setCookie(w http.ResponseWriter, name, value string) {
	cookie := &http.Cookie{
		Name: cookieName(r.Request, name), Value: value, HttpOnly: true, SameSite: http.SameSiteLaxMode,
		Secure: r.TLS != nil || strings.HasPrefix(r.Header.Get("Origin"), "https:"),
	}
	if value == "" {
		cookie.MaxAge = -1
	}
	http.SetCookie(w, cookie)
}

func (r *request) afterLogin() string {
	if next := r.query.Get("next"); localURL.MatchString(next) {
		return next
	}
	return "./"
}

func showLogin(w http.ResponseWriter, r *request) error {
	if r.identify() == nil {
		redirect(w, r.afterLogin())
	} else {
		r.render(w, http.StatusOK, ui.Login(r.here(), ""))
	}
	return nil
}

func logIn(w http.ResponseWriter, r *request) error {
	if err := r.readForm(w, 64<<10); err != nil {
		return err
	}
	r.token = strings.TrimSpace(r.PostForm.Get("token"))
	if scheme, token, _ := strings.Cut(r.token, " "); strings.EqualFold(scheme, "Bearer") {
		r.token = strings.TrimSpace(token)
	}
	err := r.identify()
	if err == nil && len(r.token) > maxTokenBytes {
		err = wire.BadRequest("the token is too long for a cookie. Use an API key.")
	}
	if err != nil {
		r.render(w, statusOf(err), ui.Login(r.here(), "Login failed. "+r.sentence(err)))
		return nil
	}
	r.setCookie(w, tokenCookie, r.token)
	redirect(w, r.afterLogin())
	return nil
}

func logOut(w http.ResponseWriter, r *request) error {
	r.setCookie(w, tokenCookie, "")
	redirect(w, "login")
	return nil
}
