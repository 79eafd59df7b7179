kind: deployer-setting-ignored
args: [get, routes, -R, -A, -f, ., --against, none]
right: A directory setting makes Argo CD read plain files, so both services are deployed to ml.
exit: 0
contains: [fraud-ml, unlisted-ml]
lacks: [fraud-payments, '(kind .* is|objects are) not evaluated']
