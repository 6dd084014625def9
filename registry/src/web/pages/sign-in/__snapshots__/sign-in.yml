the web page under access control leads to the sign-in where a visitor may see nothing, and from there to the page that was asked for:
  - Sign in to dc1
  - color is value of apps/color
the web page under access control shows without a sign-in what everybody may read, and says that there is more:
  - You see only what can be read without a token. Sign in to see more
the web page under access control says who one is and what that token may do, and signs out:
  - - Signed in as “deploy”
    - The rules of this token determine what you can see and change.
    - 00000000-0000-4000-8000-000000001001
    - Sign out
    - Permissions
    - Resource Access Source
    - Keys that start with apps/ read and write policy deploy
    - The key apps/secret denied policy deploy
the web page under access control answers all wrong secrets alike, and slows down a client that guesses:
  - |-
    Sign in to dc1
    Enter the secret of an ACL token. The rules of the token determine what you can see and change.
    ✕
    Sign-in failed
    No token has this secret. The token may have expired or been deleted.
    !
    The secret can be read in transit
    This page was loaded from another host over plain HTTP. Do not enter the management token here. Run docker rollcall ui to open the web UI over SSH, or use HTTPS.
    Token secret Sign in
    To create a token, run registry acl token create, which prints the secret. Your browser stores a key derived from the secret until you close the browser or sign out.
  - |-
    Sign in to dc1
    Enter the secret of an ACL token. The rules of the token determine what you can see and change.
    ✕
    Sign-in failed
    Too many failed sign-in attempts from your IP address. Try again in 10 seconds.
    !
    The secret can be read in transit
    This page was loaded from another host over plain HTTP. Do not enter the management token here. Run docker rollcall ui to open the web UI over SSH, or use HTTPS.
    Token secret Sign in
    To create a token, run registry acl token create, which prints the secret. Your browser stores a key derived from the secret until you close the browser or sign out.
the web page under access control leads back to the sign-in when the token was deleted:
  - Your token is no longer valid
the web page under access control warns of a secret that would cross the network in clear:
  - - "!"
    - The secret can be read in transit
    - This page was loaded from another host over plain HTTP. Do not enter the management token here. Run docker rollcall ui to open the web UI over SSH, or use HTTPS.
the web page under access control names the token, what it lacks and the rule that said no when a change is refused:
  - - Keys / apps
    - Edit color
    - Applications that watch the key get the new value as soon as you save it.
    - ✕
    - Not saved
    - “reader” does not have permission to write the key apps/color. The matching rule is key_prefix "" = "read" in policy reader. Your text is still here.
    - Value red
    - Save Cancel Ctrl Enter saves
  - - “reader” does not have permission to write the key apps/color
    - The matching rule is key_prefix "" = "read" in policy reader.
    - "Ask an administrator to add this rule to one of the token's policies: key \"apps/color\" { policy = \"write\" }"
the web page under access control needs no sign-in while access control is off:
  - You do not need to sign in
