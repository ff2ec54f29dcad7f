server:
  plugins:
    - image: registry.example.com:5000/plugins/shop:1.2.0
      files: {shop-1.2.0: /shop, shop-login: /bin/log in}
    - image: registry.example.com/plugins/shop@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
      files: {shop-1.3.0: /shop}
      pullPolicy: Always
