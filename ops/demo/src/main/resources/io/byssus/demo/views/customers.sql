SELECT c.customer_id, JSON_OBJECT(
  'name', CONCAT(c.first_name, ' ', c.last_name),
  'lives', JSON_ARRAY(a.address, ci.city, co.country),
  'rentals', JSON_COMPACT(IFNULL((
    SELECT JSON_ARRAYAGG(JSON_OBJECT(
      'film', r.title, 'at', DATE_FORMAT(r.rental_date, '%Y-%m-%dT%T')) ORDER BY r.rental_id DESC)
    FROM (
      SELECT r.customer_id, r.rental_id, r.rental_date, f.title,
        ROW_NUMBER() OVER (PARTITION BY r.customer_id ORDER BY r.rental_id DESC) AS place
      FROM rental r JOIN inventory i USING (inventory_id) JOIN film f USING (film_id)) r
    WHERE r.customer_id = c.customer_id AND r.place <= 3), '[]')),
  'payments', JSON_COMPACT((
    SELECT COUNT(*) FROM payment p WHERE p.customer_id = c.customer_id)),
  'paid', (SELECT CAST(SUM(p.amount) AS CHAR) FROM payment p WHERE p.customer_id = c.customer_id))
FROM customer c JOIN address a USING (address_id) JOIN city ci USING (city_id)
  JOIN country co USING (country_id)
