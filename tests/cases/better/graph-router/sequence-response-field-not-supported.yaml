reason: Another text would silently mean $request (IG-D14).
refused: it must be $request or $response
