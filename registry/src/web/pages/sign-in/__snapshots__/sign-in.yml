the web page under access control leads to the sign-in where a visitor may see nothing, and from there to the page that was asked for:
  - Sign in to dc1
  - color is value of apps/color
the web page under access control shows without a sign-in what everybody may read, and says that there is more:
  - "Shown is what everybody may read. There may be more: sign in"
the web page under access control says who one is and what that token may do, and signs out:
  - - You are “deploy”
    - What you see and change here is what the rules of this token allow.
    - 00000000-0000-4000-8000-000000001001
    - Sign out
    - What it may do
    - About May Because of
    - Keys that begin with apps/ read and change policy deploy
    - The key apps/secret nothing policy deploy
the web page under access control answers all wrong secrets alike, and slows down a client that guesses:
  - |-
    Sign in to dc1
    With the secret of a token. What you see and change is what its rules allow.
    ✕
    Not signed in
    No token has this secret. It may have been deleted, or have expired.
    !
    The secret can be read on its way
    This page came over plain HTTP from another host. Open it over HTTPS, or on the host itself, unless you trust the network between.
    Secret of the token Sign in
    Tokens are made with registry acl token create, which shows the secret. This browser keeps a key made from it until it is closed or you sign out.
  - |-
    Sign in to dc1
    With the secret of a token. What you see and change is what its rules allow.
    ✕
    Not signed in
    Too many secrets from your address were wrong. Try again in 10 seconds.
    !
    The secret can be read on its way
    This page came over plain HTTP from another host. Open it over HTTPS, or on the host itself, unless you trust the network between.
    Secret of the token Sign in
    Tokens are made with registry acl token create, which shows the secret. This browser keeps a key made from it until it is closed or you sign out.
the web page under access control leads back to the sign-in when the token was deleted:
  - Your token is gone
the web page under access control warns of a secret that would cross the network in clear:
  - - "!"
    - The secret can be read on its way
    - This page came over plain HTTP from another host. Open it over HTTPS, or on the host itself, unless you trust the network between.
the web page under access control names the token, what it lacks and the rule that said no when a change is refused:
  - - Keys / apps
    - Edit color
    - Applications that watch the key get the new value as soon as it is saved.
    - ✕
    - Not saved
    - “reader” may not change the key apps/color. key_prefix "" = "read" of policy reader decides. What you typed is still here.
    - Value red
    - Save Cancel Ctrl Enter saves
  - - “reader” may not change the key apps/color
    - key_prefix "" = "read" of policy reader decides.
    - 'Somebody who may change policies can give it this rule: key "apps/color" { policy = "write" }'
the web page under access control needs no sign-in while access control is off:
  - No sign-in is needed
