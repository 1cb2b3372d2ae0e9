package console

import (
	"net/http"
	"net/url"
	"strconv"
)

// A dialog declares the harm that it shows, such as the number of messages that it deletes. Its submission computes the
// dialog again, and is refused if the harm has grown.

// effectsField is the field of a form that has the effects which its dialog has shown.
const effectsField = "dialog.effects"

// effect is a measure of the harm of an action.
type effect struct {
	id     string
	size   int64
	change string // a clause that says what has happened if it has grown
}

// atMost declares a number that must not grow.
func (r *request) atMost(id string, n int64, change string) {
	r.effects = append(r.effects, effect{id, n, change})
}

// onlyIfShown declares a number that must not rise from zero. It is for those that grow all the time in a busy queue, where
// atMost would refuse every submission.
func (r *request) onlyIfShown(id string, n int64, change string) { r.atMost(id, min(n, 1), change) }

// mayCompare reports whether to declare a number that is only a lower bound if partial. Such a number limits nothing in a dialog,
// but in a submission it can already exceed what the dialog has shown.
func (r *request) mayCompare(partial bool) bool { return !partial || r.isSubmitted() }

func encodeEffects(effects []effect) string {
	sizes := url.Values{}
	for _, e := range effects {
		sizes.Set(e.id, strconv.FormatInt(e.size, 10))
	}
	return sizes.Encode()
}

// checkEffects returns an error if the action would now do more harm than its dialog has shown.
func (a action) checkEffects(r *request, s submission) error {
	shown, _ := url.ParseQuery(r.PostForm.Get(effectsField)) // what is damaged cannot be compared
	if len(shown) == 0 || s.step > 0 {
		return nil
	}
	if _, err := a.dialog(r); statusOf(err) == http.StatusNotFound {
		return conflict("Nothing was changed. " + r.sentence(err))
	} else if err != nil {
		return err
	}
	for _, e := range r.effects {
		if limit, err := strconv.ParseInt(shown.Get(e.id), 10, 64); err == nil && e.size > limit {
			return conflict("Nothing was changed, because " + e.change + " after this dialog was shown. Open it again to see the current effect.")
		}
	}
	return nil
}
