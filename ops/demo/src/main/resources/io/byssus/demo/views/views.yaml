apiVersion: byssus/v1
kind: ChangeSource
metadata: {name: sakila}
spec:
  mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: sakila}
  tables: [sakila.*]
---
apiVersion: byssus/v1
kind: View
metadata: {name: films}
spec:
  from: sakila
  table: sakila.film
  joins:
    - {name: language, one: sakila.language, by: language_id}
    - name: categories
      many: sakila.film_category
      by: film_id
      joins: [{one: sakila.category, by: category_id}]
    - name: actors
      many: sakila.film_actor
      by: film_id
      joins: [{one: sakila.actor, by: actor_id}]
    - {name: copies, many: sakila.inventory, by: film_id}
  document:
    title: row.title
    rate: row.rental_rate
    language: row.language.name
    categories: row.categories.map(c, c.category.name)
    actors: row.actors.map(a, a.actor.first_name + ' ' + a.actor.last_name)
    stock:
      store1: size(row.copies.filter(c, c.store_id == 1))
      store2: size(row.copies.filter(c, c.store_id == 2))
---
apiVersion: byssus/v1
kind: View
metadata: {name: customers}
spec:
  from: sakila
  table: sakila.customer
  joins:
    - name: address
      one: sakila.address
      by: address_id
      joins:
        - name: city
          one: sakila.city
          by: city_id
          joins: [{one: sakila.country, by: country_id}]
    - name: latest
      many: sakila.rental
      by: customer_id
      orderBy: rental_id
      descending: true
      limit: 3
      joins:
        - name: copy
          one: sakila.inventory
          by: inventory_id
          joins: [{one: sakila.film, by: film_id}]
    - {name: payments, many: sakila.payment, by: customer_id}
  document:
    name: row.first_name + ' ' + row.last_name
    lives: [row.address.address, row.address.city.city, row.address.city.country.country]
    rentals: "row.latest.map(r, {'film': r.copy.film.title, 'at': r.rental_date})"
    payments: size(row.payments)
    paid: sum(row.payments.map(p, p.amount))
